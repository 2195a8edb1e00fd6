import { rngOf } from '../../../../core/math/rng.ts';
import { compareOverall } from '../compare-sides.ts';
import { falseAlarmRate, stages } from '../stages.ts';
import { sampleNormal } from './normal.ts';
import { type Scenario, toSide } from './scenarios.ts';

/** A simulated benchmark of several systems in three cells. Only the last system may differ. */
export interface OverallScenario extends Pick<
  Scenario,
  'name' | 'ratio' | 'rounds' | 'isSeparate'
> {
  /** For each system, the relative standard deviation of a cell's round. */
  readonly noise: readonly number[];
  /** The correlation of a system's cells within a round. */
  readonly correlation: number;
  /** If the ratio is not 1: the share of benchmarks that must call the system slower. */
  readonly minPower?: number;
}

const five = { ratio: 1, rounds: 3, correlation: 0, noise: [0.1, 0.1, 0.1, 0.1, 0.1] };
const two = { ...five, noise: [0.1, 0.1] };

/** The scenarios of the second table of error rates in commands/bench/compare/README.md. */
export const overallScenarios: readonly OverallScenario[] = [
  { ...two, name: 'two identical systems, correlated cells', correlation: 0.8 },
  { ...two, name: 'two identical systems, separate benchmarks', rounds: 5, isSeparate: true },
  { ...five, name: 'five identical systems' },
  { ...five, name: 'five identical systems, correlated cells', correlation: 0.8, rounds: 'staged' },
  { ...five, name: 'five identical systems, a noisy baseline', noise: [0.3, 0.1, 0.1, 0.1, 0.1] },
  { ...five, name: 'five identical systems, two noisy ones', noise: [0.1, 0.1, 0.1, 0.3, 0.3] },
  { ...five, name: 'five identical systems, a quiet baseline', noise: [0.01, 0.1, 0.1, 0.3, 0.3] },
  { ...five, name: 'one of five systems 35 % slower', ratio: 0.65, minPower: 0.88 },
  { ...five, name: 'one of five systems 20 % slower', ratio: 0.8, rounds: 5, minPower: 0.9 },
];

/**
 * Returns the share of simulated benchmarks in which any interval misses its true ratio, and the
 * share that call the last system slower.
 */
export function measureOverallRates(scenario: OverallScenario, trials: number) {
  const { name, noise, correlation, ratio, rounds, isSeparate = false } = scenario;
  const rng = rngOf(1, name);
  const looks = rounds === 'staged' ? stages : [{ rounds, alpha: falseAlarmRate }];
  const length = Math.max(...looks.map((look) => look.rounds));
  const sessionSpread = isSeparate ? 0.05 : 0;
  const basis = { paired: !isSeparate, betweenSessions: () => sessionSpread, description: '' };
  const getSpeed = (system: number): number => (system === noise.length - 1 ? ratio : 1);
  const simulate = (deviation: number, system: number): number[][] => {
    const session = sessionSpread * Math.SQRT1_2 * sampleNormal(rng);
    const common = Array.from({ length }, () => Math.sqrt(correlation) * sampleNormal(rng));
    return [100, 1000, 5000].map((rate) =>
      common.map((shared) => {
        const own = Math.sqrt(1 - correlation) * sampleNormal(rng);
        return rate * getSpeed(system) * Math.exp(session + deviation * (shared + own));
      }),
    );
  };
  let wrong = 0;
  let slower = 0;
  for (let trial = 0; trial < trials; trial++) {
    const systems = noise.map(simulate);
    const rows = looks.flatMap(({ rounds: used, alpha }) => {
      const [baseline, ...others] = systems.map((cells, at) => toSide(String(at), cells, used));
      const options = { basis, alpha, metrics: [], primary: ['throughput'], marginPercent: 5 };
      return baseline === undefined ? [] : compareOverall([baseline, ...others], options);
    });
    const isRight = rows.every(({ thing, change }) => {
      const truth = 100 * (getSpeed(Number(thing)) - 1);
      return (change?.low ?? Number.NaN) <= truth && truth <= (change?.high ?? Number.NaN);
    });
    if (!isRight || rows.length === 0) wrong += 1;
    if (rows.at(-1)?.verdict === 'worse') slower += 1;
  }
  return { errorRate: wrong / trials, power: slower / trials };
}
