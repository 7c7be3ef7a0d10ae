/** What `init` prints about a project. */
import { printableLines } from '../../report/printable.ts';
import type { Draft } from '../draft.ts';

export function summaryOf({ reads, writes, services, servers, loads, flows }: Draft): string {
  const running = services.filter(({ problem }) => problem === undefined);
  const lines = [
    `reads:  ${reads.join(', ') || 'no topic'}`,
    `writes: ${writes.join(', ') || 'no topic that the samples led to'}`,
    `runs:   ${running.map(({ name }) => name).join(', ') || 'no service'}`,
    ...servers.map(({ kind, name }) => `needs:  ${kind}() as ${name}`),
    ...loads.map(({ method = 'records to', target }) => `load:   ${method} ${target}`),
    ...flows.map(({ name }) => `flow:   ${name}`),
  ];
  if (flows.length === 0)
    lines.push('No flow could be derived, so lost records go unnoticed until you declare one.');
  return printableLines(`${lines.join('\n')}\n`);
}

export function obstaclesOf(draft: Draft): string {
  const failed = draft.services.flatMap((one) => {
    const remedy =
      'Fix that and run init again, or remove it from machines. Set a variable with --env NAME=value.';
    return one.problem === undefined ? [] : [{ service: one.name, problem: one.problem, remedy }];
  });
  const entries = [...draft.obstacles, ...failed].map(({ service, problem, remedy }) =>
    `- ${service === null ? '' : `${service}: `}${problem}\n${remedy}`.replaceAll('\n', '\n    '),
  );
  return entries.length === 0 ? '' : printableLines(`\nObstacles:\n${entries.join('\n')}\n`);
}
