/** The steps of the generated workflow that provide real servers and build real processes. */

import { join, relative } from 'node:path';
import { signsOf } from '../../dependencies/registry.ts';
import { type Draft, isLeftOut } from '../draft.ts';

/** Lines of YAML. `prefix` is the path of the project in its repository. */
export function programSteps(draft: Draft, prefix: string): string[] {
  const real = draft.services.filter((one) => one.command && !isLeftOut(draft, one));
  const servers = draft.servers.flatMap(
    (one) => signsOf(one)!.declare({}).dependency!.server ?? [],
  );
  const steps = real.flatMap(({ name, build, command }) => {
    if (!build?.command) return `# If ${name} needs a build or a runtime, add that here.`;
    const folder = join(prefix, relative(draft.project.root, build.folder)).replaceAll('\\', '/');
    // It was found in an activated environment.
    const path =
      build.command.includes('.venv') && !command![0]!.includes('/')
        ? ' && echo "$PWD/.venv/bin" >> "$GITHUB_PATH"'
        : '';
    return [
      ...(command![0] === 'java'
        ? ['- uses: actions/setup-java@v5\n  with: { distribution: temurin, java-version: 21 }']
        : []),
      `- run: ${JSON.stringify(build.command + path)}\n  working-directory: ${JSON.stringify(folder)}`,
    ];
  });
  if (real.length > 0)
    steps.push(
      '# Lets Ordeal isolate each real process.',
      '- run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
    );
  const installs = servers.map(({ inWorkflow, remedy }) => `- run: ${inWorkflow ?? remedy}`);
  return [...new Set([...installs, ...steps])].flatMap((step) => step.split('\n'));
}
