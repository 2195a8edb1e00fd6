import type { System } from '../../../core/system/system.ts';
import { isWorldName } from '../../../core/cluster/world-traits.ts';
import type { World } from '../../../core/cluster/world.ts';
import { defaultThreadCount } from '../load/generator.ts';
import { UsageError } from '../../../core/failure.ts';
import {
  type ChosenWorld,
  type WorldChooser,
  guessWorld,
  loadWorld,
} from '../../../plan/worlds/worlds.ts';
import type { TestFlags } from '../../../plan/options.ts';
import { isNullSystem } from './null-systems.ts';
import { omitEmpty } from './number-lists.ts';
import type { ResolvedBenchOptions } from './options.ts';
import { loadSubjects } from './custom-subjects.ts';
import { type BenchRequest, parseBenchRequest } from './request.ts';

/** The validated request, the world and the number of load threads. */
export interface BenchEnvironment {
  readonly request: BenchRequest;
  readonly world: World;
  /** The name of the world and the reason for choosing it, for display. */
  readonly where: string;
  readonly worldFallback: ChosenWorld['worldFallback'];
  readonly threads: number;
}

/**
 * Validates the benchmark options, and chooses where the nodes run and how many threads generate
 * load. Validation comes first, because probing Docker is slow.
 */
export async function resolveEnvironment(
  options: ResolvedBenchOptions,
  test: TestFlags,
  chooseWorld: WorldChooser,
): Promise<BenchEnvironment> {
  const { args: systems, known, custom } = await loadSubjects(omitEmpty(options.systems));
  const named = { ...options, systems };
  const guess = custom === undefined ? 'local' : guessWorld(options.world, custom);
  const first = parseBenchRequest(
    named,
    isWorldName(options.world) ? options.world : guess,
    known,
    test,
  );
  const threads = threadsFor(first, options.threads);
  const { world, why, worldFallback } = await worldFor(first, options, custom, chooseWorld);
  const request = parseBenchRequest({ ...named, seed: first.seed }, world.name, known, test);
  return { request, world, where: `${world.name} (${why})`, worldFallback, threads };
}

/** No-op systems do not need Docker. */
async function worldFor(
  { subjects }: BenchRequest,
  options: ResolvedBenchOptions,
  custom: System | undefined,
  chooseWorld: WorldChooser,
): Promise<ChosenWorld> {
  if (!subjects.every(isNullSystem)) return chooseWorld(options.world, custom, options);
  return { world: await loadWorld('local'), why: 'nothing else is needed' };
}

/** The `null` system keeps its data in the load thread, so it supports only one. */
function threadsFor({ subjects }: BenchRequest, wanted: number | undefined): number {
  const hasNull = subjects.some(({ system }) => system === 'null');
  if (!hasNull) return wanted ?? defaultThreadCount();
  if (wanted === undefined || wanted === 1) return 1;
  throw new UsageError(
    `expected --threads 1 with the system "null", which keeps its data in one thread, got ${wanted}; loopback supports several`,
  );
}
