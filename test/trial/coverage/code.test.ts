import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { withCounters } from '../../../src/node-runtime/source/counters.ts';
import { Source } from '../../../src/node-runtime/source/source.ts';
import { coverageTables } from '../../../src/report/coverage.ts';
import { lcovFile } from '../../../src/report/lcov.ts';
import { Stability } from '../../../src/sweep/hunt/stability.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { Coverage } from '../../../src/trial/coverage/coverage.ts';
import { tallyFor } from '../../../src/trial/coverage/sorts.ts';
import { base, paid, script } from '../../kafka-services/kit.ts';

it.each([
  ['if(1)if(0)return 1;else return 2', '0=1 1=0 0=0 1=1'],
  ['let a=0\nif(a)a++\nelse if(!a)a--\nreturn a', '0=0 1=1 0=1 1=0'],
  ['"use strict";return(function(){return this})()??(0?1:2)', '0=1 0=0 1=1'],
  ['switch(2){case 1:return 1;case 2:case 3:return 3}', '0=0 2=1'],
  ['let n=0;a:for(;;)try{return[[]][2-n++].length}catch{continue a}', 'retry=2 catch=2'],
  ['return{catch:(f)=>f()}.catch(()=>({catch(){return 4}})).catch(()=>{})', 'catch=0 catch=1'],
])('counts %j and keeps its result', (code, expected) => {
  const { source, keys } = withCounters(new Source('/a.js', code, false, null), 'commonjs');
  const counts = Object.fromEntries(keys.map((key) => [key, 0]));
  expect(new Function('__counts', source.code)(counts)).toBe(new Function(code)());
  const arms = keys.filter((key) => !key.endsWith('statement'));
  expect(arms.map((key) => `${key.split(' ')[1]}=${counts[key]}`).join(' ')).toBe(expected);
});

it('reports a retry path until a fault reaches it, with the same digest', async () => {
  const sourceRoot = resolve(import.meta.dirname, '../../kafka-services/fixtures');
  const machines = { billing: { entry: `${sourceRoot}/charges.mjs`, env: { RETRY: '503' } } };
  const flows = paid({ from: { report: 'due' }, to: { http: 'http://bank/charges' } });
  const tally = tallyFor([{ isKafka: true }]);
  const featuresOf = async (more, callSites) => {
    const given = scenario({ ...base, load: [], machines, expect: flows, ...more });
    const coverage = new Coverage();
    const { result } = await runTrial(given, '1', { coverage, sourceRoot, callSites });
    expect(result).toMatchObject({
      verdict: 'pass',
      digest: (await runTrial(given, '1')).result.digest,
    });
    tally.add(coverage.reached);
    return coverage.features;
  };
  const retry = 'charges.mjs:20:3 retry';
  expect((await featuresOf({}, false)).has(`recovery ${retry}`)).toBe(false);
  expect(coverageTables(tally.sum())).toContain(
    `never reached:\n  charges.mjs:13:5 catch\n  ${retry}`,
  );
  const failing = script({ kind: 'http-error', target: 'billing' });
  expect((await featuresOf(failing, true)).get(`recovery ${retry}`)).toBe(1);
  expect(coverageTables(tally.sum())).not.toContain(retry);
  expect(lcovFile(tally.sum())['lcov.info'].split('\n')).toEqual(
    expect.arrayContaining(['SF:charges.mjs', 'DA:4,2', 'DA:14,0', 'BRDA:21,5,1,1', 'BRH:2']),
  );
});

it('is stable when the own code has stopped growing, whatever the cluster reaches', () => {
  const stableAt = (featuresOf) => {
    const stability = new Stability();
    for (let trial = 1; trial < 200; trial++) {
      stability.add(featuresOf(trial).map((name) => [name, 1]));
      if (stability.isStable) return trial;
    }
    return null;
  };
  expect(stableAt((n) => ['branch a', `order ${n}`])).toBe(33);
  expect(stableAt((n) => [`branch ${Math.min(n, 50)}`])).toBe(100);
  expect(stableAt((n) => [`order ${n}`])).toBe(null);
});
