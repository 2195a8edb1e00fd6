import { UsageError } from '../core/failure.ts';
import { workloads } from './registry/workloads.ts';
import { rngOf } from '../core/math/rng.ts';
import type { Plan } from '../core/run/run.ts';
import { isValueSize, maxValueSize } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';
import { listDeclaredSizes } from './declared-sizes.ts';
import type { Parts } from './registry/parts.ts';
import type { SwarmProfile } from './swarm-profiles.ts';

/** The other seeds keep the numbers, which are cheaper, and with which a log has many records in one page. */
const fractionOfSeeds = 0.4;

interface SizeChoices {
  readonly valueSizes?: readonly string[] | undefined;
  readonly acceptedSizes?: readonly number[] | undefined;
  readonly damagedSize?: number | undefined;
  readonly swarm?: string | undefined;
  readonly seed: number;
  readonly texts?: SwarmProfile['texts'];
}

/** Plans the sizes of `--value-sizes`, or else those that the system declares or has accepted. */
export function planValueSizes(
  { workload, system }: Parts,
  { valueSizes: given, acceptedSizes = [], damagedSize, swarm, seed, texts }: SizeChoices,
): Pick<Plan, 'valueSizes'> {
  // The command of a seed has no swarm, and names its sizes only if they differ from the declared ones.
  const measured = swarm === 'wide' ? acceptedSizes : [];
  const available = listDeclaredSizes(workload, system) ?? measured;
  // Every seed should show what the measurement has seen.
  const isDrawn = swarm === 'wide' && damagedSize === undefined;
  const chosen = isDrawn ? drawSizes(available, seed, texts) : available;
  const valueSizes = given === undefined ? chosen : parseSizes(given, workload);
  return valueSizes.length === 0 ? {} : { valueSizes };
}

/** Lists the sizes that `--value-sizes` or the system file names. */
export function listNamedSizes(
  { workload, system }: Parts,
  given: readonly string[] | undefined,
): readonly number[] {
  if (given !== undefined) return parseSizes(given, workload);
  return listDeclaredSizes(workload, system) ?? [];
}

/** Whether dtest finds out by itself which sizes a simulated program accepts. */
export function shouldMeasureSizes({ workload, system }: Parts): boolean {
  return (
    system.traits.mayCarryTexts &&
    listDeclaredSizes(workload, system) === undefined &&
    system.driver.ignoresKeys?.(workload.operations) !== true
  );
}

/** The largest values fill every buffer at once, and so would hide what happens to those in between. */
function drawSizes(
  available: readonly number[],
  seed: number,
  texts: SwarmProfile['texts'],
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
  if (workload.values === undefined) {
    const names = formatNames(({ values }) => values !== undefined);
    const remedy =
      workload.hasCustomOperations === true
        ? "declare its `values`, such as 'registers'"
        : 'leave it out';
    throw new UsageError(
      `expected --value-sizes with one of the workloads ${names}, got "${workload.name}"; ${remedy}`,
    );
  }
  if (texts.includes('0') && workload.values !== 'registers') {
    const names = formatNames(({ values }) => values === 'registers');
    throw new UsageError(
      `expected the size 0 only with one of the workloads ${names}, got "${workload.name}"; leave it out`,
    );
  }
  if (texts.every((text) => /^\d+$/.test(text) && isValueSize(Number(text))))
    return texts.map(Number);
  throw new UsageError(
    `expected --value-sizes to be none, or numbers of bytes up to ${maxValueSize} such as 0,300,5000, got "${texts.join(',')}"`,
  );
}

function formatNames(test: (workload: Workload) => boolean): string {
  return Object.values(workloads)
    .filter(test)
    .map(({ name }) => name)
    .join(', ');
}
