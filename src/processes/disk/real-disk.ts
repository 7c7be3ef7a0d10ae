/**
 * The disk of one supervised instance, through all of its processes. It responds to each question
 * of the supervisor as the machine's simulated disk decides, and has the real files follow its
 * losses.
 */

import type { Micros } from '../../base/ids.ts';
import { DiskError } from '../../host/disk.ts';
import type { Host } from '../../host/host.ts';
import type { FileWatcher } from '../../services/commands/runner.ts';
import { scratchPath } from '../../services/declared/command-fields.ts';
import type { TreeNode } from '../../sim/disk-journal.ts';
import type { Machine } from '../../sim/machine.ts';
import { isWithin } from '../files/root.ts';
import type { Message, ProgramLink, Send } from '../virtual/link.ts';
import type { Sandbox } from '../virtual/sandbox.ts';
import type { Edit, FileCall, Piece } from './messages.ts';
import {
  asks,
  asksForReads,
  bytesOfEdit,
  fileCallIn,
  inBytes,
  readable,
  typeOf,
} from './messages.ts';
import { Mirror } from './mirror.ts';
import { RealFile } from './real-file.ts';
import { editsBetween, entriesOf } from './restore.ts';

export interface DiskParts {
  readonly machine: Machine;
  readonly sandbox: Sandbox;
  readonly watcher: FileWatcher | undefined;
  /** That of the running process. */
  link(): ProgramLink | null | undefined;
  onWipe(): void;
  /** A loss has spared this file, which others share. */
  onSpared(path: string): void;
  onProblem(problem: string): void;
}

const [ioError, noSpace] = [5, 28];

/** Faults and traces name a file of `{{scratch}}` as they name one of a simulated process. */
const labelOf = (path: string): string =>
  isWithin(path, scratchPath) ? path.slice(scratchPath.length + 1) : path;

export class RealDisk {
  readonly #parts: DiskParts;
  readonly #mirror: Mirror;
  /** By thread, what follows the change that it may now make. */
  readonly #afterChange = new Map<number, (() => void) | undefined>();
  #pieces: Record<'old' | 'new', Piece[]> = { old: [], new: [] };
  #shared: string | undefined;
  #ranUs: Micros = 0;

  constructor(parts: DiskParts) {
    const { disk } = parts.machine;
    this.#parts = parts;
    this.#mirror = new Mirror(disk);
    disk.realFiles = {
      root: scratchPath.slice(1),
      follow: (lose) => {
        const before = entriesOf(disk.tree.root);
        lose();
        this.#edit([[...editsBetween(before, disk.tree.root, this.#mirror.removed)]]);
        if (this.#shared !== undefined) parts.onSpared(readable(this.#shared));
      },
      wipe: parts.onWipe,
      read: (paths) => this.#edit(paths.map((one) => [{ kind: 'read', path: inBytes(`/${one}`) }])),
    };
  }

  /** What the supervisor must ask about now. */
  get mode(): number {
    return this.#parts.machine.disk.faults.mayRefuseRead ? asks | asksForReads : asks;
  }

  /** What was written so far is durable, as on a machine that was set up long ago. */
  settle(): void {
    this.#mirror.settleBefore(Infinity);
  }

  /**
   * Call it at once with what a run has returned: those changes are made, even if a kill follows.
   */
  record(messages: readonly Message[]): void {
    const nowUs = this.#parts.machine.localNow;
    for (const { type, id, value, bytes } of messages) {
      if (type === 'old' || type === 'new')
        this.#pieces[type].push({ position: value, bytes: new Uint8Array(bytes) });
      // A store through a mapping is noticed later than it was made.
      if (type === 'changed') this.#changed(fileCallIn(bytes), id === 0 ? this.#ranUs : nowUs);
      if (type === 'begin' || type === 'changed') this.#pieces = { old: [], new: [] };
    }
    this.#ranUs = nowUs;
  }

  /** Call it for `ask` and `changed`, in order with the other messages of the process. */
  apply({ type, id, bytes }: Message, host: Host, send: Send): void {
    const { machine, watcher } = this.#parts;
    if (type === 'changed') {
      this.#afterChange.get(id)?.();
      this.#afterChange.delete(id);
      return;
    }
    const call = fileCallIn(bytes);
    const respond = (errno: number): void => send('permit', id, errno);
    try {
      const after = watcher?.before(call.kind, readable(call.path));
      // A fault point may have killed it.
      if (machine.process === null) return;
      if (call.kind === 'sync' || call.kind === 'sync-all') {
        this.#sync(call)
          .then(after)
          .then(
            () => respond(0),
            () => respond(ioError),
          );
        return;
      }
      this.#afterChange.set(id, after);
      const errno = this.#errnoOf(call);
      if (errno !== 0 || call.kind === 'read') respond(errno);
      else this.#delay(host, () => respond(0));
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      respond(error.code === 'ENOSPC' ? noSpace : ioError);
    }
  }

  #errnoOf(call: FileCall): number {
    const { kind, path, position, length, size } = call;
    const { faults, tree } = this.#parts.machine.disk;
    if (faults.refusesPath(labelOf(path))) return ioError;
    // Programs and libraries are not on this disk.
    if (kind === 'read') {
      const isData =
        isWithin(path, scratchPath) || tree.get(this.#ownPathOf(path)?.slice(1) ?? '?');
      return isData && faults.refusesRead(path) ? ioError : 0;
    }
    // A write within the size never fails, because `fallocate` may have reserved its blocks.
    if (kind !== 'create' && (kind !== 'write' || position + length <= size)) return 0;
    const file = kind === 'write' && faults.full ? this.#nodeOf(call) : undefined;
    const isRefused =
      file instanceof RealFile
        ? faults.refusesExtension(file, position + length, 'write')
        : faults.refusesGrowth(0);
    return isRefused ? noSpace : 0;
  }

  /** Undefined for a file that others share. */
  #nodeOf(call: FileCall): TreeNode | undefined {
    const path = this.#ownPathOf(call.path);
    return path === null ? undefined : this.#mirror.nodeOf({ ...call, path });
  }

  /** A slow or stalled disk holds up only the thread that uses it. */
  #delay({ timers }: Host, then: () => void): void {
    const { faults, effects } = this.#parts.machine.disk;
    const { callsBlocked } = effects;
    faults.chargeCaller({
      stall() {},
      unstall: () => void timers.after(0, then),
      block: (delayUs) => void timers.after(delayUs, then),
    });
    if (effects.callsBlocked === callsBlocked) then();
  }

  async #sync(call: FileCall): Promise<void> {
    const { disk, process, localNow } = this.#parts.machine;
    const node = (call.kind === 'sync' && this.#nodeOf(call)) || new RealFile();
    if (node instanceof RealFile) node.beginSync(call);
    await disk.sync(process!, node, labelOf(call.path));
    if (call.kind === 'sync-all' && !disk.faults.ignoresSyncs)
      this.#mirror.settleBefore(localNow + 1);
  }

  #changed(call: FileCall, time: Micros): void {
    const { kind, position, mode } = call;
    const { old: replaced, new: written } = this.#pieces;
    const [path, source] = [this.#ownPathOf(call.path), this.#ownPathOf(call.source) ?? ''];
    if (path === null) this.#shared ??= call.path;
    else if (kind !== 'close')
      this.#mirror.apply({ ...call, path, source }, replaced, written, time);
    if (kind !== 'close') this.#parts.watcher?.onChange();
    const name = readable(call.path).slice(1);
    const recorder = this.#parts.watcher?.recorderOf(`/${name}`);
    if (recorder === undefined) return;
    if (kind === 'write') recorder.wrote(name, position, joined(written));
    if (kind === 'resize' && position === 0) recorder.emptied(name);
    if (kind === 'create' && typeOf(mode) === 'file') recorder.created(name);
    if (kind === 'close') recorder.closed(name);
    if (kind === 'remove') recorder.removed(name);
    if (kind === 'rename' || kind === 'link')
      recorder.renamed(readable(call.source).slice(1), name);
  }

  #ownPathOf(path: string): string | null {
    return path === '' ? null : this.#parts.sandbox.ownPathOf(path);
  }

  /** Returns what each batch has read. Without a process, a supervisor is started for it. */
  #edit(batches: readonly (readonly Edit[])[]): Uint8Array[] {
    if (batches.every(({ length }) => length === 0)) return [];
    const running = this.#parts.link();
    const link = running ?? this.#parts.sandbox.start({ words: ['/bin/true'], env: {} }, 0);
    let failure: Message | undefined;
    const results = batches.map((edits) => {
      const messages = failure ? [] : link.edit(edits.map(bytesOfEdit));
      failure ??= messages.find(({ type }) => type === 'failure');
      return joined(messages.filter(({ type }) => type === 'new'));
    });
    if (!running) link.close();
    if (failure) this.#parts.onProblem(`could not lose its unsynced writes (${failure.bytes})`);
    return results;
  }
}

const joined = (pieces: readonly Pick<Piece, 'bytes'>[]): Uint8Array =>
  Buffer.concat(pieces.map(({ bytes }) => bytes));
