/** What `init` prints about a project. */
import { relative } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import { printableLines } from '../../report/printable.ts';
import { type Draft, isLeftOut, usableName } from '../draft.ts';
import type { Obstacle } from '../read/project.ts';

export function summaryOf({
  reads,
  writes,
  services,
  servers,
  loads,
  flows,
  project,
}: Draft): string {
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
  ];
  if (flows.length === 0)
    lines.push(
      'No flow could be derived, so a run checks that records are delivered, but not their outputs.',
    );
  return printableLines(`${lines.join('\n')}\n`);
}

/** One cause has many symptoms, so a service gets only its first. Services share equal ones. */
export function obstaclesOf(draft: Draft): string {
  const { obstacles, project } = draft;
  const failed = draft.services.flatMap((service): Obstacle[] => {
    const { name, problem, unset = [] } = service;
    const variables =
      unset.length > 0
        ? ` It read variables that are not set: ${unset.slice(0, 12).join(', ')}. Set one with --env NAME=value.`
        : '';
    const remedy =
      service.remedy ??
      `Fix that and run init again${isLeftOut(draft, service) ? '. Until then, the scenario runs without it' : ', or remove it from machines'}.${variables}`;
    return problem === undefined ? [] : [{ service: name, problem, remedy }];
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
    [...causes, ...symptoms.slice(0, at)].some(
      (one) => one.service && usableName(one.service) === service,
    );
  const byProblem = new Map<string, Obstacle[]>();
  for (const one of [...causes, ...symptoms.filter((symptom, at) => !isExplained(symptom, at))])
    getOrCreate(byProblem, one.problem, () => []).push(one);
  const entries = [...byProblem].map(([problem, all]) => {
    const services = all.flatMap(({ service }) => service ?? []).join(', ');
    return `- ${services && `${services}: `}${problem}\n${all[0]!.remedy}`.replaceAll(
      '\n',
      '\n    ',
    );
  });
  return entries.length === 0 ? '' : printableLines(`\nObstacles:\n${entries.join('\n')}\n`);
}
