/** `ordeal doctor`: says what works on this host, and the remedy for the rest. */

import {
  type Finding,
  failing,
  findingsFor,
  imagePrograms,
  working,
} from '../../processes/doctor/findings.ts';
import { containerFlags, seccompProfile } from '../../processes/doctor/remedy.ts';
import { packageFile } from '../../processes/package-paths.ts';
import { printableLines } from '../../report/printable.ts';
import { packageVersion } from '../../sweep/about.ts';
import { exitCode } from '../../sweep/exit.ts';
import { trial } from '../../sweep/library.ts';

export interface DoctorFlags {
  readonly json?: boolean;
}

/** Without these, a scenario does not run, or does not replay. */
const essential = ['simulated-services', 'virtual-clock'];

/** Returns the exit code. */
export async function doctor(flags: DoctorFlags): Promise<number> {
  const checks = [await simulatedServices(), ...(await findingsFor(process.cwd()))];
  const ok = checks.every(({ name, works }) => works || !essential.includes(name));
  const programs = imagePrograms();
  const containers = {
    docker: containerFlags('docker'),
    podman: containerFlags('podman'),
    seccompProfile: seccompProfile(),
    dockerfile: packageFile('templates/container/Dockerfile'),
  };
  const present = Object.keys(programs).filter((name) => programs[name]);
  const lines = [
    ...checkLines(checks),
    '',
    `Programs for images: ${present.join(', ') || 'none'}`,
    `Seccomp profile for containers: ${containers.seccompProfile}`,
  ];
  process.stdout.write(
    flags.json
      ? `${JSON.stringify({ version: packageVersion(), ok, checks, programs, containers })}\n`
      : printableLines(`${lines.join('\n')}\n`),
  );
  return ok ? exitCode.ok : exitCode.inconclusive;
}

/** Each remedy is printed once, after the names of the checks that need it. */
function checkLines(checks: readonly Finding[]): string[] {
  const width = Math.max(...checks.map(({ name }) => name.length));
  const remedies = new Set(checks.flatMap(({ remedy }) => remedy ?? []));
  const namesFor = (remedy: string): string[] =>
    checks.filter((one) => one.remedy === remedy).map(({ name }) => name);
  return [
    ...checks.map(
      ({ name, works, detail }) => `${works ? '✓' : '✗'} ${name.padEnd(width)}  ${detail}`,
    ),
    ...[...remedies].flatMap((remedy) => [
      '',
      `For ${namesFor(remedy).join(', ')}:`,
      `  ${remedy}`,
    ]),
  ];
}

async function simulatedServices(): Promise<Finding> {
  const name = 'simulated-services';
  const remedy = 'reinstall Ordeal, with a runtime that ordeal docs limits lists';
  try {
    const { result } = await trial({
      name: 'doctor',
      description: 'A simulated service responds.',
      cluster: false,
      machines: { api: { entry: packageFile('bin/doctor-service.js') } },
      load: [{ http: 'http://api:8080/', perSecond: 5, request: () => ({}) }],
      faults: {},
      acceptGaps: ['loss-not-checked'],
      phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
    });
    return result.verdict === 'pass'
      ? working(name, 'a JavaScript service passed a trial')
      : failing(name, result.reason ?? `a trial ended with ${result.verdict}`, remedy);
  } catch (error) {
    return failing(name, (error as Error).message, remedy);
  }
}
