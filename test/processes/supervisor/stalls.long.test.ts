import { expect, it } from 'vitest';
import { hasSupervisor } from '../kit.ts';
import { fault, python } from './steps.ts';

// Each child reports its longest sleep of 10 ms.
const code = `
import ctypes
for name in ("cleaner", "network"):
    if os.fork() == 0:
        ctypes.CDLL(None).prctl(15, name.encode())
        say({name: max(outcome(lambda: time.sleep(0.01)) for _ in range(200))})
        break`;

it.runIf(hasSupervisor())('stalls only the named threads, in the same way twice', async () => {
  const script = [fault('stall-threads', 0, 3_000, { thread: 'clean', oneIn: 20, stallMs: 400 })];
  const [first, second] = [await python(() => code, script), await python(() => code, script)];
  const { cleaner, network } = Object.assign(...first.said);
  expect(cleaner).toBeGreaterThan(0.2);
  expect(network).toBeLessThan(0.02);
  expect(second.result.digest).toBe(first.result.digest);
});
