/** The differences in voter changes and snapshots that stay. */
import type { Explanation } from './explained.ts';

export const quorumExplanations: readonly Explanation[] = [
  {
    standing: 'beyond',
    what: 'Voter changes in a quorum that began with `controller.quorum.voters`',
    why:
      'Ordeal is always at `kraft.version` 1 and judges the change. Apache returns ' +
      'UNSUPPORTED_VERSION until that feature is upgraded.',
    cases: /^(Add|Remove)RaftVoter v\d: (an unknown node|a voter)$/,
    path: /\.error(Code|Message)$/,
  },
  {
    standing: 'better',
    what: 'The leader in a FetchSnapshot response',
    why: 'Each cluster names its own leader and epoch.',
    cases: /^FetchSnapshot v\d: an old epoch$/,
    path: /\.(currentLeader\.|nodeEndpoints\[)/,
  },
];
