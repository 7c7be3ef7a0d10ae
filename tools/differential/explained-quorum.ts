/** The differences in voter changes and snapshots that stay. */
import type { Explanation } from './explained.ts';

export const quorumExplanations: readonly Explanation[] = [
  {
    standing: 'beyond',
    what: 'Voter changes in a quorum that began with `controller.quorum.voters`',
    why:
      'Ordeal is always at `kraft.version` 1 and accepts or rejects the change itself. Apache ' +
      'returns UNSUPPORTED_VERSION until that feature is upgraded.',
    cases: /^(Add|Remove)RaftVoter v\d: (an unknown node|a voter)$/,
    path: /\.error(Code|Message)$/,
  },
  {
    standing: 'better',
    what: 'FetchSnapshot in an old epoch',
    why: 'Ordeal returns FENCED_LEADER_EPOCH and the leader. Apache returns UNKNOWN_SERVER_ERROR.',
    cases: /^FetchSnapshot v\d: an old epoch$/,
    path: /\.(errorCode$|topics\[|nodeEndpoints\[)/,
  },
];
