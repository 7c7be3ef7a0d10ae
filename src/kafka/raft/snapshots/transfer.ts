/**
 * FetchSnapshot on both sides (KIP-630). A replica whose log does not reach the leader's log start
 * downloads the leader's newest snapshot in chunks. It fetches no records until the driver has
 * stored the snapshot, and then its log restarts at the snapshot's end.
 */
import { joinBytes } from '../../../base/bytes.ts';
import type { Micros } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { errorCode } from '../../protocol/errors.ts';
import { snapshotAnswer } from '../answers.ts';
import type { RaftCore } from '../core.ts';
import { hearFrom, leaderError } from '../leading.ts';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../messages.ts';
import type { Leader } from '../roles.ts';
import { type SnapshotId, sameSnapshot } from './snapshot-format.ts';

export function serveSnapshot(
  core: RaftCore,
  request: FetchSnapshotRequest,
  nowUs: Micros,
): FetchSnapshotResponse {
  const { snapshotId, position, replica } = request;
  const code = leaderError(core, request);
  if (code !== errorCode.none) return snapshotAnswer(core, code);
  const maxBytes = Math.min(Math.max(0, request.maxBytes), core.timing.fetchMaxBytes);
  const chunk = core.log.readSnapshot(snapshotId, position, maxBytes);
  if (chunk === null) return snapshotAnswer(core, errorCode.snapshotNotFound);
  if (position < 0 || position >= chunk.size)
    return snapshotAnswer(core, errorCode.positionOutOfRange);
  if (core.isVoter(replica)) hearFrom(core, core.role as Leader, replica.id, nowUs);
  return { ...snapshotAnswer(core, errorCode.none), snapshotId, position, ...chunk };
}

/** False if the response was of no use. The replica then starts again with a Fetch. */
export function takeChunk(core: RaftCore, response: FetchSnapshotResponse, nowUs: Micros): boolean {
  const { role } = core;
  if (role.name !== 'follower' || role.download === null) return false;
  const { download } = role;
  const { snapshotId, position, size, bytes } = response;
  const continues = sameSnapshot(snapshotId, download.id) && position === download.position;
  if (response.errorCode !== errorCode.none || !continues || bytes.length === 0) {
    role.download = null;
    return false;
  }
  role.hasFetched = true;
  role.fetchDeadlineUs = nowUs + core.timing.fetchTimeoutUs;
  download.chunks.push(bytes.slice());
  download.position += bytes.length;
  if (download.position < size) return true;
  role.download = null;
  core.isStoringSnapshot = true;
  core.emit({ kind: 'store-snapshot', id: snapshotId, bytes: joinBytes(download.chunks) });
  return true;
}

/** The downloaded snapshot is durable. All that it contains is committed. */
export function installSnapshot(core: RaftCore, id: SnapshotId): void {
  mark('snapshot-fetched');
  core.log.restartAt(id);
  core.durableOffset = Math.min(core.durableOffset, id.endOffset);
  core.highWatermark = id.endOffset;
  core.flushCut();
  core.emit({ kind: 'committed', highWatermark: id.endOffset, epoch: core.epoch, isLeader: false });
}
