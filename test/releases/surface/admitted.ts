/**
 * The changes of released types that `docs/upgrading.md` names as exceptions. A later release relies
 * on each of them. Do not add an entry for a new change.
 */

const anyRequired = /(is|became) required$/;
const wrote = /\.wrote (is|became) required$/;
const messagingOf07 =
  /\.(sent|receipts|topicsReadBy|commitOf|tell(Missed|Resumed|Settings)) (is|became) required$/;
const messagingOf08 = /\.messaging\.(waitsOf|rejectionOf|messageAt) (is|became) required$/;
/** Only Ordeal makes these values, and passes them to a user's rule or system. */
const passedIn =
  /\.(judgeCommit\(argument 2\)\.\w+|create\(argument 1\)\.recovers) (is|became) required$/;
/** Custom fault kinds of 0.5.0 to 0.7.0 read these members, which the next two releases omitted. */
const ofFaultContext =
  /\.strike\(argument 1\)\.context\.(commitLosses|commitDelays|faultPoints) became required$/;

const admitted: Readonly<Record<string, readonly RegExp[]>> = {
  '2ca8315d': [
    anyRequired,
    /Scenario\.breaks became narrower: it lost string$/,
    /ScenarioInput\.faults\.script\[\]\.atMs became optional$/,
  ],
  '2ca0dccc': [anyRequired, /(Fault\.when|ScenarioInput\.sometimes\[\])\.seen became optional$/],
  c3e5548e: [anyRequired, /ScenarioInput\.load\[\]\.topic became optional$/],
  '7b1d7bca': [
    wrote,
    messagingOf07,
    messagingOf08,
    passedIn,
    /\.context\.isCreatedByService became required$/,
  ],
  '29b77c07': [messagingOf08, passedIn],
  aa27e856: [ofFaultContext],
  '6bb45ef1': [
    ofFaultContext,
    wrote,
    messagingOf08,
    /\.(wrote|waitsOf|rejectionOf|messageAt) became narrower: it lost any$/,
  ],
};

export const notAdmitted = (commit: string, changes: readonly string[]): string[] =>
  changes.filter((change) => !admitted[commit]?.some((pattern) => pattern.test(change)));

/** The compile errors of a release's `implementations.ts`, whose mocks lack those members. */
export const mockErrors: Readonly<Record<string, readonly RegExp[]>> = {
  '29b77c07': [
    /^line 8: Class 'Mock' incorrectly implements interface 'Messaging'/,
    /^line 30: Type 'Mock' is missing .*: waitsOf, rejectionOf, messageAt$/,
  ],
  '6bb45ef1': [/^line 24: Argument of type 'DependencyTrialMembers<.* 'DependencyTrial</],
};
