// The real processor, whose instructions a simulated program executes.
import { readFileSync } from 'node:fs';
import { procPath } from '../../../core/host/platform.ts';

let features: string | undefined;

/** Libraries choose their code by these, so a seed depends on them. */
export function readProcessorFeatures(): string {
  features ??= /^flags\s*: (.*)/m.exec(readFileSync(procPath('cpuinfo'), 'utf8'))?.[1] ?? '';
  return features;
}
