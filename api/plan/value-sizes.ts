import { UsageError } from '../../core/failure.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { type System, isValueSize, maxValueSize } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import type { Parts } from '../registry/parts.ts';
import type { SwarmRange } from './swarm-ranges.ts';

/** In these workloads, no two writes have the same value, and a read returns one of them. */
const registerWorkloads = ['register', 'rw', 'kv', 'kv-cas'];

/** The other seeds keep the numbers, which are cheaper, and with which a log has many records in one page. */
const fractionOfSeeds = 0.4;

interface SizeChoices {
  readonly valueSizes?: readonly string[] | undefined;
  readonly acceptedSizes?: readonly number[] | undefined;
  readonly swarm?: string | undefined;
  readonly seed: number;
  readonly texts?: SwarmRange['texts'];
}

/** Plans the sizes of `--value-sizes`, or else those that the system declares or has accepted. */
export function planValueSizes(
  { workload, system }: Parts,
  { valueSizes: given, acceptedSizes = [], swarm, seed, texts }: SizeChoices,
): Pick<Plan, 'valueSizes'> {
  // The command of a seed has no swarm, and names its sizes only if they differ from the declared ones.
  const measured = swarm === 'wide' ? acceptedSizes : [];
  const available = takesTexts(workload) ? (system.traits?.valueSizes ?? measured) : [];
  const chosen = swarm === 'wide' ? drawSizes(available, seed, texts) : available;
  const valueSizes = given === undefined ? chosen : parseSizes(given, workload);
  return valueSizes.length === 0 ? {} : { valueSizes };
}

/** Whether dtest finds out by itself which sizes a simulated program accepts. */
export function shouldMeasureSizes({ workload, system: { traits, driver } }: Parts): boolean {
  return (
    takesTexts(workload) &&
    traits?.mayCarryTexts === true &&
    traits.valueSizes === undefined &&
    driver.ignoresKeys?.(workload.operations) !== true
  );
}

/** Returns the value of `--value-sizes` that reproduces a plan. */
export function formatValueSizes(plan: Plan, { traits }: System): string | undefined {
  const declared = takesTexts({ name: plan.workload }) ? (traits?.valueSizes ?? []) : [];
  const planned = (plan.valueSizes ?? []).join(',');
  return planned === declared.join(',') ? undefined : planned || 'none';
}

function takesTexts({ name }: Pick<Workload, 'name'>): boolean {
  return registerWorkloads.includes(name);
}

/** The largest values fill every buffer at once, and so would hide what happens to those in between. */
function drawSizes(
  available: readonly number[],
  seed: number,
  texts: SwarmRange['texts'],
): readonly number[] {
  if (texts === 'all sizes') return available;
  const rng = rngOf(seed, 'value sizes');
  const hasTexts = rng.float() < fractionOfSeeds || texts !== undefined;
  if (available.length === 0 || !hasTexts) return [];
  const limit = rng.pick(available.toSorted((one, other) => one - other).slice(-3));
  return available.filter((size) => size <= limit);
}

function parseSizes(texts: readonly string[], workload: Workload): readonly number[] {
  if (texts.join(',') === 'none') return [];
  if (!takesTexts(workload)) {
    throw new UsageError(
      `expected --value-sizes with one of the workloads ${registerWorkloads.join(', ')}, got "${workload.name}"; leave it out`,
    );
  }
  if (texts.every((text) => /^\d+$/.test(text) && isValueSize(Number(text))))
    return texts.map(Number);
  throw new UsageError(
    `expected --value-sizes to be none, or numbers of bytes up to ${maxValueSize} such as 0,300,5000, got "${texts.join(',')}"`,
  );
}
