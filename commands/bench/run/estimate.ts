import type { World } from '../../../core/cluster/world.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { plural, formatRoughDuration } from '../../../reports/format.ts';
import { listCellParameters } from '../analysis/cells.ts';
import { computeRoundMs } from '../analysis/warm-up.ts';
import { stages } from '../compare/stages.ts';
import { planRounds } from './execute.ts';
import { isNullSystem } from './null-systems.ts';
import type { BenchRequest } from './request.ts';
import { maxTries } from './search.ts';

export interface Estimate {
  readonly rounds: number;
  readonly roundMs: number;
}

/** Approximate time to preload a key. */
const preloadMsPerKey = 0.15;
/** Approximate time to check a history, as a fraction of the time that produced it. */
const checkFraction = 0.1;

/** Estimates how long a benchmark will take. */
export function estimateDuration(request: BenchRequest, world: World): Estimate {
  const { objectives, subjects } = request;
  const searches = objectives.length * subjects.length * listCellParameters(request).length;
  const overhead = subjects.every(isNullSystem) ? 300 : worldTraits[world.name].overheadMs;
  const loadMs = computeRoundMs(request.timeMs);
  return {
    rounds: planRounds(request).length + searches * maxTries,
    roundMs: overhead + preloadMsPerKey * request.keys.count + (1 + checkFraction) * loadMs,
  };
}

/** Formats the line that is printed before the benchmark starts. */
export function formatHeading(
  request: BenchRequest,
  about: { readonly where: string; readonly estimate: Estimate; readonly directory: string },
): string {
  const { subjects, rounds, seed, objectives, budgetMs } = request;
  const { where, estimate, directory } = about;
  const searched = objectives.map(({ threshold }) => `the highest rate with ${threshold.text}`);
  const cells = planRounds(request).length / rounds;
  const what =
    cells === 0 ? searched : [`${plural(cells, 'cell')} × ${plural(rounds, 'round')}`, ...searched];
  const expectedMs = estimate.rounds * estimate.roundMs;
  const longest = stages.findLast(
    (stage) => (expectedMs * stage.rounds) / rounds <= (budgetMs ?? 0),
  );
  const longestMs = (expectedMs * (longest?.rounds ?? rounds)) / rounds;
  const extension =
    longestMs > expectedMs ? `, up to ${formatRoughDuration(longestMs)} if inconclusive` : '';
  return [
    `dtest bench ${subjects.map(({ name }) => name).join(', ')}`,
    where,
    ...what,
    `about ${formatRoughDuration(expectedMs)}${extension}`,
    `seed ${seed}`,
    directory,
  ].join(' · ');
}
