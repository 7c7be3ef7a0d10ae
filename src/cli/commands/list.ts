import { table } from '../../report/format.ts';
import { loadScenario, stockScenarioNames, summaryOf } from '../../sweep/scenarios.ts';

/**
 * `ordeal list`: the stock scenarios, a line each, from the first sentence of their descriptions.
 */
export async function list(): Promise<string> {
  const loaded = await Promise.all(stockScenarioNames().map(loadScenario));
  const rows = loaded.map(({ scenario }) => [
    scenario.name,
    scenario.breaks === undefined ? 'no violation' : `violates ${scenario.breaks}`,
    summaryOf(scenario),
  ]);
  return `${table(['scenario', 'expected result', 'description'], rows)}\n`;
}
