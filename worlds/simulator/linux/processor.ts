// The real processor, whose instructions a simulated program executes.
import { readFileSync } from 'node:fs';
import { procPath } from '../../../core/host/platform.ts';
import { isArm64 } from './abi.ts';

/**
 * The features that a program sees on arm64, with their bits in `AT_HWCAP`. Every current server and
 * Mac has them, so libraries choose the same code on all of those. The list leaves out random numbers,
 * SVE and the registers that identify the processor, which would differ between runs or machines.
 */
export const arm64Features: ReadonlyMap<string, number> = new Map([
  ['fp', 1 << 0],
  ['asimd', 1 << 1],
  ['aes', 1 << 3],
  ['pmull', 1 << 4],
  ['sha1', 1 << 5],
  ['sha2', 1 << 6],
  ['crc32', 1 << 7],
  ['atomics', 1 << 8],
]);

/** The field of /proc/cpuinfo that lists them. The JVM aborts if it has a feature that `AT_HWCAP` lacks. */
export const featuresField = isArm64 ? 'Features' : 'flags';

let features: string | undefined;

/** Returns the features that a program sees. Libraries choose their code by these, so a seed depends on them. */
export function readProcessorFeatures(): string {
  if (features !== undefined) return features;
  const text = readFileSync(procPath('cpuinfo'), 'utf8');
  const real = new RegExp(`^${featuresField}\\s*: (.*)`, 'm').exec(text)?.[1] ?? '';
  features = real
    .split(' ')
    .filter((name) => !isArm64 || arm64Features.has(name))
    .join(' ');
  return features;
}
