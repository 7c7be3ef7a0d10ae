/** What is refused while a group has members an administrator asks for until it has none. */
import { pickOne } from '../../base/pick.ts';
import { msToMicros } from '../../base/time.ts';
import type { RandomStream } from '../../host/random.ts';
import type { AdministratorActor } from './actors.ts';

const againMs = 1_000;

/** Not for long: meanwhile he does nothing else. */
export const generateWithinMs = (random: RandomStream): number =>
  pickOne([0, 4_000, 10_000], random);

/** Tries once, and each second again until it is done or that time is over. */
export async function insist(
  withinMs: number,
  { now, wait }: Pick<AdministratorActor, 'now' | 'wait'>,
  attempt: () => Promise<boolean>,
): Promise<void> {
  const endUs = now() + msToMicros(withinMs);
  while (!(await attempt()) && now() < endUs) await wait(againMs);
}
