import type { Micros } from '../base/ids.ts';
import type { SimDisk } from './disk.ts';
import { FileContent } from './disk-file.ts';
import { FilledSpace, type Reuse } from './disk-space.ts';
import type { SimProcess } from './incarnation.ts';
import { mostSlowness } from './latency.ts';
import type { SimRandomStream } from './random.ts';

/**
 * What a disk can be made to do wrong, and what came of it. Some faults hold until they are taken
 * back (full, slow, stalled, a failed directory), some wait for the next calls (failing syncs and
 * reads, misdirected writes), some act at once (rot, unreadable sectors) and stay in the file
 * until it is overwritten there.
 */
export interface DiskEffects {
  /** Unsynced writes and truncations that a power loss or a failed sync dropped; those it tore. */
  writesLost: number;
  writesTorn: number;
  /** Unsynced creates, renames and removes that a power loss undid. */
  entriesLost: number;
  /** Times the power was lost, and times an empty disk took this one's place. */
  powerLosses: number;
  replacements: number;
  syncsRefused: number;
  /** Answered though nothing was made durable. */
  syncsIgnored: number;
  /** Calls refused because the directory they were for had failed. */
  callsRefused: number;
  syncsSlowed: number;
  syncsStalled: number;
  readsFailed: number;
  bytesFlipped: number;
  sectorsBroken: number;
  writesMisdirected: number;
  /** Writes and creates refused because the disk was full. */
  writesRefused: number;
  /** Calls that blocked their process, because the disk was slow or stalled. */
  callsBlocked: number;
}

/** A process, or one thread of a real process. */
type Caller = Pick<SimProcess, 'stall' | 'unstall' | 'block'>;

const mostCallUs: Micros = 1_000_000;

export class DiskFaults {
  readonly effects: DiskEffects = {
    writesLost: 0,
    writesTorn: 0,
    entriesLost: 0,
    powerLosses: 0,
    replacements: 0,
    syncsRefused: 0,
    syncsIgnored: 0,
    callsRefused: 0,
    syncsSlowed: 0,
    syncsStalled: 0,
    readsFailed: 0,
    bytesFlipped: 0,
    sectorsBroken: 0,
    writesMisdirected: 0,
    writesRefused: 0,
    callsBlocked: 0,
  };
  /** The path of the file of each flipped byte, broken sector and misdirected write. */
  readonly damagedPaths: string[] = [];
  /** What fits on the disk. Growing files beyond it is refused; what is there stays. */
  capacityBytes: number;
  /** Answers syncs and makes nothing durable, as a cache without a battery does. */
  ignoresSyncs = false;
  /** Which files can use the blocks that are freed while the disk is full. */
  reuse: Reuse = 'all';
  readonly #disk: SimDisk;
  readonly #stream: SimRandomStream;
  readonly #sectorBytes: number;
  /** Directories that are disks of their own, and have failed. */
  readonly #broken = new Set<string>();
  #filled: FilledSpace | null = null;
  #failingSyncs = 0;
  /** For each read that is to fail, a part of its file's path. */
  #failingReads: string[] = [];
  #misdirectedWrites = 0;
  #isMisdirected: (path: string) => boolean = () => true;
  #stalled = false;
  #syncFactor = 1;
  #callUs: Micros = 0;
  readonly #blocked = new Set<Caller>();

  constructor(disk: SimDisk, stream: SimRandomStream, capacityBytes: number, sectorBytes: number) {
    this.#disk = disk;
    this.#stream = stream;
    this.capacityBytes = capacityBytes;
    this.#sectorBytes = sectorBytes;
  }

  /** Setting it fills the disk: no block is free until the program frees one. */
  get full(): boolean {
    return this.#filled !== null;
  }

  set full(isFull: boolean) {
    this.#filled = isFull ? new FilledSpace(this.#disk.tree, this.reuse) : null;
  }

  /** The disk has learnt the size of a real file that was there before the trial. */
  onFound(file: FileContent): void {
    this.#filled?.include(file);
  }

  get stalled(): boolean {
    return this.#stalled;
  }

  get syncFactor(): number {
    return this.#syncFactor;
  }

  /** All in this directory fails, whatever is done there, until `mendDirectory`. */
  breakDirectory(path: string): void {
    this.#broken.add(path);
  }

  mendDirectory(path: string): void {
    this.#broken.delete(path);
  }

  /** Whether a call for this path fails. */
  refusesPath(path: string): boolean {
    if (this.#broken.size === 0) return false;
    for (const directory of this.#broken) {
      if (path !== directory && !path.startsWith(`${directory}/`)) continue;
      this.effects.callsRefused++;
      return true;
    }
    return false;
  }

  /** The next syncs fail: the pages they cover are gone, and reported clean afterwards. */
  failNextSyncs(count = 1): void {
    this.#failingSyncs += count;
  }

  /** Fails only reads of files whose absolute path contains `path`. */
  failNextReads(count = 1, path = ''): void {
    for (let left = count; left > 0; left--) this.#failingReads.push(path);
  }

  /** The next writes land at another sector of their file, where they spoil what is there. */
  misdirectNextWrites(count = 1, path: (path: string) => boolean = () => true): void {
    this.#misdirectedWrites += count;
    this.#isMisdirected = path;
  }

  /**
   * Syncs take `syncFactor` times as long, at most `mostSlowness`, and each write or truncation
   * blocks its process, for a second at most: what takes longer is a stalled disk.
   */
  slow(syncFactor: number, callUs: Micros): void {
    this.#syncFactor = Math.min(syncFactor, mostSlowness);
    this.#callUs = Math.min(callUs, mostCallUs);
  }

  endSlow(): void {
    const wasSlow = this.#syncFactor !== 1;
    this.slow(1, 0);
    if (wasSlow) this.#disk.onSlowEnded();
  }

  /** No sync completes, and a write blocks its process, until `unstall`. */
  stall(): void {
    if (!this.#stalled) this.#disk.onStalled();
    this.#stalled = true;
  }

  unstall(): void {
    if (!this.#stalled) return;
    this.#stalled = false;
    this.#disk.onUnstalled();
    const blocked = [...this.#blocked];
    this.#blocked.clear();
    for (const owner of blocked) owner.unstall();
  }

  /** What waits for next calls no longer does. */
  forgetFailingSyncs(): void {
    this.#failingSyncs = 0;
  }

  forgetFailingReads(): void {
    this.#failingReads = [];
  }

  forgetMisdirectedWrites(): void {
    this.#misdirectedWrites = 0;
  }

  #forgetNext(): void {
    this.forgetFailingSyncs();
    this.forgetFailingReads();
    this.forgetMisdirectedWrites();
  }

  /** All that hold or wait end; damage stays. */
  heal(): void {
    this.full = false;
    this.ignoresSyncs = false;
    this.#broken.clear();
    this.#forgetNext();
    this.endSlow();
    this.unstall();
  }

  /**
   * Flips one bit in each of `count` synced bytes of files that `path` matches. Returns how many it
   * found.
   */
  rot(count: number, path: (path: string) => boolean = () => true): number {
    return this.#injectSynced(count, path, (file, position) => {
      file.flip(position, 1 << this.#stream.int(8));
      this.effects.bytesFlipped++;
    });
  }

  /** As `rot`, but whole sectors cannot be read until they are overwritten. */
  breakSectors(count: number, path: (path: string) => boolean = () => true): number {
    return this.#injectSynced(count, path, (file, position) => this.#break(file, position));
  }

  /** At `count` random places among the synced bytes of the files that `path` matches. */
  #injectSynced(
    count: number,
    path: (path: string) => boolean,
    inject: (file: FileContent, position: number) => void,
  ): number {
    const targets = [...this.#disk.tree.files()].filter(
      ([file, name]) => path(name) && syncedSize(file) > 0,
    );
    if (targets.length === 0) return 0;
    for (let i = 0; i < count; i++) {
      const [file, name] = targets[this.#stream.int(targets.length)]!;
      this.damagedPaths.push(name);
      inject(file, this.#stream.int(syncedSize(file)));
    }
    return count;
  }

  /** Flips the bits of `mask` in one byte. False when there is no such byte. */
  flip(path: string, position: number, mask: number): boolean {
    const file = this.#disk.tree.get(path);
    if (!(file instanceof FileContent) || position >= file.size) return false;
    file.flip(position, mask);
    this.damagedPaths.push(path);
    this.effects.bytesFlipped++;
    return true;
  }

  /** The sector that holds this byte cannot be read until it is overwritten. */
  breakSector(path: string, at: number): boolean {
    const file = this.#disk.tree.get(path);
    if (!(file instanceof FileContent) || at >= file.size) return false;
    this.#break(file, at);
    this.damagedPaths.push(path);
    return true;
  }

  #break(file: FileContent, at: number): void {
    const position = at - (at % this.#sectorBytes);
    file.spoil({ kind: 'unreadable', position, length: this.#sectorBytes });
    this.effects.sectorsBroken++;
  }

  /** Whether a sync that would complete now fails. */
  refusesSync(path: string): boolean {
    const isBroken = this.refusesPath(path);
    if (!isBroken && this.#failingSyncs === 0) return false;
    if (!isBroken) this.#failingSyncs--;
    this.effects.syncsRefused++;
    return true;
  }

  get failsNextSync(): boolean {
    return this.#failingSyncs > 0;
  }

  get mayRefuseRead(): boolean {
    return this.#failingReads.length > 0 || this.#broken.size > 0;
  }

  refusesRead(path = ''): boolean {
    const at = this.#failingReads.findIndex((part) => `/${path}`.includes(part));
    if (at < 0) return false;
    this.#failingReads.splice(at, 1);
    this.effects.readsFailed++;
    return true;
  }

  /** Whether `bytes` more, or a new entry (0), find no room. */
  refusesGrowth(bytes: number): boolean {
    return this.#refuses(bytes, this.#filled === null || this.#filled.freeBlocks > 0);
  }

  /** Whether a file finds no room to grow to `end`, by a write or by a hole. */
  refusesExtension(file: FileContent, end: number, by: 'write' | 'truncate'): boolean {
    const hasBlocks = this.#filled?.fits(file, end, by) ?? true;
    return this.#refuses(end > file.size ? end - file.size : -Infinity, hasBlocks);
  }

  #refuses(bytes: number, hasBlocks: boolean): boolean {
    if (hasBlocks && this.#disk.usedBytes + bytes <= this.capacityBytes) return false;
    this.effects.writesRefused++;
    return true;
  }

  /** Where a write at `position` really lands. */
  misdirect(path: string, file: FileContent, position: number, length: number): number {
    if (this.#misdirectedWrites === 0 || !this.#isMisdirected(path)) return position;
    const sectors = Math.floor(file.writtenTo / this.#sectorBytes);
    const target = this.#stream.int(sectors + 1) * this.#sectorBytes;
    if (target === position || target + length > file.writtenTo) return position;
    this.#misdirectedWrites--;
    this.effects.writesMisdirected++;
    this.damagedPaths.push(path);
    return target;
  }

  /** Charges a process for a call that changes a file. */
  charge(owner: SimProcess): void {
    this.chargeCaller(owner);
  }

  /** The caller can also be one thread of a real process. */
  chargeCaller(owner: Caller): void {
    if (this.#stalled) {
      this.#blocked.add(owner);
      this.effects.callsBlocked++;
      owner.stall();
    } else if (this.#callUs > 0) {
      this.effects.callsBlocked++;
      owner.block(this.#callUs);
    }
  }
}

/** Up to where no unsynced change reaches. */
function syncedSize(file: FileContent): number {
  return file.unsynced().reduce((size, { position }) => Math.min(size, position), file.writtenTo);
}
