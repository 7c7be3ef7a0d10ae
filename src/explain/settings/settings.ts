/** If a setting of a Kafka client caused a violation, adds the lines of the project that set it. */

import type { ServiceStep } from '../../kafka-services/steps.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { tableOf } from '../../services/effects/table/table.ts';
import { withSource } from '../../services/story/story.ts';
import type { ViolationReport } from '../../trial/run/result.ts';
import { ProjectLines, pathIn } from './project-lines.ts';
import {
  commitCall,
  markCall,
  possibleCommitCall,
  type SettingName,
  type Spelling,
  sendCall,
  spellings,
} from './spellings.ts';

const mostLines = 3;

/** The causes in which a commit came too early. */
const earlyCommit = /^(commit-before|committed-unhandled|left-in)|-(before-output|failed)$/;

type Steps = readonly ServiceStep[];

/** A commit that no commit call of the service's code is known to have made. */
const isAutomatic = (step: ServiceStep): boolean =>
  step.did === 'commit' &&
  (step.isOfLibrary === true || (step.isFromStack === true && !commitCall.test(step.site!.text)));

function settingsBehind({ about: { cause } }: ViolationReport, steps: Steps): SettingName[] {
  const is = (causes: RegExp): boolean => causes.test(String(cause));
  const has = (setting: string): boolean =>
    steps.some((one) => one.did === 'setting' && one.setting === setting);
  const isWeak = (one: ServiceStep): boolean =>
    one.did === 'produce' && one.fate === 'lost' && one.acks !== 'all';
  const applies: Record<SettingName, boolean> = {
    'automatic commits': is(earlyCommit) && steps.some(isAutomatic),
    'the start of reading': is(
      /^(reset-to-latest|started-at-end|no-commit|added-partition|out-of-range)$/,
    ),
    acks: is(/^acks-zero$/) || has('acks') || steps.some(isWeak),
    idempotence: has('idempotence'),
    'the isolation level':
      is(/^aborted-input$/) ||
      (is(/^repeated-on-the-way$/) &&
        steps.some((one) => one.did === 'produce' && one.fate === 'aborted')),
    'the partitioner': is(/^different-partitions$/),
    'the timeouts of a group member': steps.some(({ did }) => did === 'evicted'),
    'the group id': is(/^(shared-group|two-groups)$/),
  };
  return (Object.keys(applies) as SettingName[]).filter((name) => applies[name]);
}

/** A real process lost a record on its way to a topic, and no stack has shown it at its send. */
function lacksSend({ about }: ViolationReport, steps: Steps, context: ServiceContext): boolean {
  const isAtSend = ({ did, isFromStack }: ServiceStep): boolean =>
    !!isFromStack && did !== 'commit';
  return (
    /^(dropped|send-failed|(ended|released)-before-output)$/.test(String(about.cause)) &&
    context.machines[String(about.service)]?.command !== undefined &&
    tableOf(context).some(({ message }) => message?.record.topic === about.to) &&
    !steps.some(isAtSend)
  );
}

/** The project has no call that may commit, and no line that may turn automatic commits off. */
function leavesCommitsToLibrary(project: ProjectLines): boolean {
  const { name, harmless: turnsOff } = spellings['automatic commits'];
  const mayBeOff = project.matching(name).some(({ text }) => turnsOff.test(text));
  return project.isComplete && !mayBeOff && project.matching(possibleCommitCall).length === 0;
}

export function withSettings(violation: ViolationReport, context: ServiceContext): ViolationReport {
  const { machines, sourceRoot, processes } = context;
  const steps = violation.evidence as Steps;
  const [service, names] = [String(violation.about.service), settingsBehind(violation, steps)];
  const [settings, needsSend] = [machines[service], lacksSend(violation, steps, context)];
  if ((names.length === 0 && !needsSend) || !settings || settings.program) return violation;
  const seen = steps
    .filter(({ machine }) => processes.on(machine)[0]?.service === service)
    .flatMap(({ site }) => [site, site?.caller])
    .flatMap((site) => (site ? pathIn(sourceRoot ?? '.', site.file) : []));
  const project = new ProjectLines(settings, seen);
  const { atUs, machine } = steps.at(-1)!;
  const found = (subject: string, sites: readonly SourceSite[]): ServiceStep[] =>
    (sites.length === 0 ? [undefined] : sites.slice(0, mostLines)).map((site) => {
      const step = { is: 'service', did: 'found', atUs, machine, subject, ...(site && { site }) };
      return withSource(step as ServiceStep, sourceRoot) as ServiceStep;
    });
  const added = names.flatMap((name) => {
    const { name: pattern, harmless }: Spelling = spellings[name];
    const sites = project.matching(pattern, harmless);
    if (name !== 'automatic commits') return found(name, sites);
    // Code can commit without waiting, or choose the offset that its client commits later.
    const calls = [...project.matching(markCall), ...project.matching(commitCall)];
    const isOff = sites.length === 0 && project.matching(pattern).length > 0;
    return [
      ...(isOff ? [] : found(name, sites)),
      ...(calls.length === 0 ? [] : found('calls that commit or mark an offset', calls)),
    ];
  });
  const sends = needsSend ? project.matching(sendCall) : [];
  if (sends.length > 0) added.push(...found('calls that send a record', sends));
  const neverCommits = leavesCommitsToLibrary(project);
  const evidence = steps.map((one) =>
    one.isOfLibrary && neverCommits ? { ...one, by: 'library' as const } : one,
  );
  return { ...violation, evidence: [...evidence, ...added] };
}
