/** What a supervised program sees of the host's processor. native/ has a folder for each kind. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { architecture } from './architecture.ts';
import { supervisorPath } from './executable.ts';

/** What native/x86-64/cpuid.c needs of the host to show its whole processor. */
const neededFlags = ['cpuid_fault', 'avx2', 'bmi2', 'fma', 'aes', 'movbe', 'f16c', 'abm'];

const fieldOf = (name: string): string | undefined =>
  new RegExp(`^${name}\\s*: (.*)`, 'm').exec(readFileSync('/proc/cpuinfo', 'utf8'))?.[1];

/** An arm64 processor has only numbers for its name. */
export const processorName = (): string =>
  architecture() === 'arm64'
    ? `arm64 part ${fieldOf('CPU part')} of maker ${fieldOf('CPU implementer')}`
    : (fieldOf('model name') ?? 'unknown');

export const processorFeatures = (): string[] => fieldOf('(?:flags|Features)')?.split(' ') ?? [];

/** Never on arm64, where a program can read the model and the sizes of the caches. */
export function isProcessorFixed(): boolean {
  const features = processorFeatures();
  return neededFlags.every((flag) => features.includes(flag));
}

let canTrap: boolean | undefined;

/** Whether the processor's time counter follows the virtual clock. It needs the supervisor. */
export function trapsCounter(): boolean {
  canTrap ??= architecture() !== 'arm64' || spawnSync(supervisorPath(), ['--counter']).status === 0;
  return canTrap;
}

export const hostCounter = {
  effect:
    "a program that reads the processor's time counter itself gets real time, and its runs can differ, which only --verify detects",
  remedy: 'use Linux 6.12 or later',
} as const;

export const hostCounterWarning: { readonly about: string; readonly message: string } = {
  about: 'kernel',
  message: `on this kernel, ${hostCounter.effect}: ${hostCounter.remedy}`,
};
