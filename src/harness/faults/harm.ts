/**
 * What a fault may cost the cluster, from least to worst; the budget reads it.
 * - `nothing`: time and connections only.
 * - `ends-process`: the process ends. One that stopped uncleanly leaves every ISR, whatever its
 *   page cache holds (KIP-966), and one that shuts down hands its leaderships to whoever still
 *   stands in the ISR: while a replica recovers what it lost, another must have all and stay.
 * - `destroys-unsynced`: what was not synced may be gone.
 * - `damages-records`: some of its records are not what they were; a voter still knows its votes.
 * - `destroys-disk`: what the machine held is gone.
 * - `replaces-disk`: all is gone; a voter comes back as another replica, which never votes again.
 */
export type Harm =
  | 'nothing'
  | 'ends-process'
  | 'destroys-unsynced'
  | 'damages-records'
  | 'destroys-disk'
  | 'replaces-disk';

/** A second fault of such harm before the first has healed loses records. */
export function destroysData(harm: Harm): boolean {
  return harm !== 'nothing' && harm !== 'ends-process';
}
