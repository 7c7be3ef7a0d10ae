/** What `init` prints about a project. */

import { quote } from 'shlex';
import { getOrCreate } from '../../base/collections.ts';
import { relative } from '../../base/paths.ts';
import { firstFew } from '../../report/format.ts';
import { printableLines } from '../../report/printable.ts';
import { type Draft, type DraftService, isLeftOut, usableName } from '../draft.ts';
import type { Obstacle } from '../read/project.ts';
import { templatesOf } from '../read/variables/env-file.ts';
import { asRealProcess, initWith, ordeal } from '../steps.ts';
import { checkedIn, leftOutOf } from './inventory.ts';

export function summaryOf(draft: Draft, verdict: string | null): string {
  const { reads, writes, services, servers, loads, flows, project } = draft;
  const [checked, leftOut] = [[...checkedIn(draft)], leftOutOf(draft)];
  const running = services.filter(({ problem }) => problem === undefined);
  const lines = [
    `reads:  ${reads.join(', ') || 'no topic'}`,
    `writes: ${writes.join(', ') || 'no topic that the samples led to'}`,
    `runs:   ${running.map(({ name }) => name).join(', ') || 'no service'}`,
    ...servers.map(({ kind, name }) => `needs:  ${kind}() as ${name}`),
    ...loads.map(({ method = 'records to', target }) => `load:   ${method} ${target}`),
    ...flows.map(({ name }) => `flow:   ${name}`),
    ...project.ignored.map(
      (file) =>
        `git ignores ${relative(project.root, file)}, so the scenario has its variables, without secrets.`,
    ),
    ...project.skipped.map((why) => `skipped: ${why}`),
    ...draft.captures
      .filter(({ file }) => !draft.usedFiles.includes(file))
      .map(
        ({ file }) => `skipped: ${file} fits no input or stub. Name it after its topic or host.`,
      ),
    ...(checked.length + leftOut.length > 0
      ? [
          '',
          `${checked.length} of ${checked.length + leftOut.length} routes, topics and programs are checked${verdict === null || draft.isBlocked ? ' once the scenario runs' : ''}:`,
        ]
      : []),
    ...checked.map(
      ([name, to]) =>
        `  checked      ${name}${to.length > 0 ? `: writes to ${firstFew([...to], 4)}` : ''}`,
    ),
    ...leftOut.map(([name, why]) => `  not checked  ${name}: ${why}`),
    ...(verdict === null ? [] : ['', `Without faults: ${verdict}`]),
  ];
  return printableLines(`${lines.join('\n')}\n`);
}

/** One cause has many symptoms, so a service gets only its first. Services share equal ones. */
export function obstaclesOf(draft: Draft, completed: (remedy: string) => string): string {
  const { obstacles, project } = draft;
  const failed = draft.services.flatMap((service): Obstacle[] => {
    const { name, problem } = service;
    return problem === undefined
      ? []
      : [{ service: name, problem, remedy: service.remedy ?? remedyFor(draft, service) }];
  });
  const observed = obstacles.slice(project.obstacles.length);
  const isUnreached = ({ problem }: Obstacle): boolean => problem.startsWith('Nothing listens');
  const symptoms = [
    ...failed.map((one) => ({
      ...one,
      problem: [
        one,
        ...observed.filter((other) => other.service === one.service && isUnreached(other)),
      ]
        .map(({ problem }) => problem)
        .join('\n'),
    })),
    ...observed,
  ];
  const causes = project.obstacles.filter(
    ({ service, isSuspected }) =>
      !isSuspected || symptoms.some((one) => one.service === usableName(service!)),
  );
  const isExplained = ({ service }: Obstacle, at: number): boolean =>
    service !== null &&
    // A cause that only the code suggests must not hide the error with which a service failed.
    [
      ...causes.filter(({ isSuspected }) => !isSuspected || at >= failed.length),
      ...symptoms.slice(0, at),
    ].some((one) => one.service && usableName(one.service) === service);
  const byProblem = new Map<string, Obstacle[]>();
  for (const one of [...causes, ...symptoms.filter((symptom, at) => !isExplained(symptom, at))])
    getOrCreate(byProblem, one.problem, () => []).push(one);
  const entries = [...byProblem].map(([problem, all]) => {
    const services = all.flatMap(({ service }) => service ?? []).join(', ');
    return `- ${services && `${services}: `}${problem}\n${completed(all[0]!.remedy)}`.replaceAll(
      '\n',
      '\n    ',
    );
  });
  return entries.length === 0 ? '' : printableLines(`\nObstacles:\n${entries.join('\n')}\n`);
}

function remedyFor(draft: Draft, service: DraftService): string {
  const { problem = '', unset = [], command, entry } = service;
  const until = isLeftOut(draft, service) ? 'The scenario runs without it. ' : '';
  const missing = /ENOENT.* '([^']*\.env[^/']*)'/.exec(problem)?.[1];
  const example = missing && templatesOf(missing)[0];
  const word = (path: string): string => quote(relative(draft.project.root, path));
  if (example)
    return `${until}Create the file: cp ${word(example)} ${word(missing)} && ${ordeal} init`;
  const named = unset.find((name) => problem.includes(name));
  const isUnhosted = !command && /cannot be loaded|simulat|native|real process/i.test(problem);
  if (!isUnhosted && unset.length > 0)
    return `${until}It read variables that are not set: ${unset.slice(0, 12).join(', ')}. Set one: ${initWith('--env', `${named ?? unset[0]}=value`)}`;
  if (command)
    return `${until}Fix that and run init again. To set a variable: ${initWith('--env', 'NAME=value')}`;
  return `${until}If it works outside the simulation, run it as a real process: ${asRealProcess(entry, draft.project.root)}`;
}
