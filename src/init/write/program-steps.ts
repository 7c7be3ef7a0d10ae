/** The steps of the generated workflow that provide real servers and build real processes. */

import { join, relative } from '../../base/paths.ts';
import { signsOf } from '../../dependencies/registry.ts';
import { type Draft, isLeftOut } from '../draft.ts';
import { setUpJava, toolchainSteps } from './toolchain-steps.ts';

export const isolationSteps = [
  '# Lets Ordeal isolate each real process.',
  '- run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
];

/**
 * Lines of YAML. `prefix` is the path of the project in its repository. Without `withToolchains`,
 * only Java is set up.
 */
export function programSteps(draft: Draft, prefix: string, withToolchains: boolean): string[] {
  const real = draft.services.filter((one) => one.command && !isLeftOut(draft, one));
  const servers = draft.servers.flatMap(
    (one) => signsOf(one)!.declare({}).dependency!.server ?? [],
  );
  const steps = real.flatMap(({ name, build, command, cwd }) => {
    if (!build?.command) return `# If ${name} needs a build or a runtime, add that here.`;
    const folder = join(prefix, relative(draft.project.root, build.folder)).replaceAll('\\', '/');
    // It was found in an activated environment.
    const path =
      build.command.includes('.venv') && !command![0]!.includes('/')
        ? ' && echo "$PWD/.venv/bin" >> "$GITHUB_PATH"'
        : '';
    const java = command![0] === 'java' ? [setUpJava()] : [];
    return [
      ...(withToolchains ? toolchainSteps(build.command, folder, command![0]!, cwd) : java),
      `- run: ${JSON.stringify(build.command + path)}\n  working-directory: ${JSON.stringify(folder)}`,
    ];
  });
  if (real.length > 0) steps.push(...isolationSteps);
  const installs = servers.map(({ inWorkflow, remedy }) => `- run: ${inWorkflow ?? remedy}`);
  return [...new Set([...installs, ...steps])].flatMap((step) => step.split('\n'));
}
