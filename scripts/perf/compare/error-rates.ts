// Prints how often `dtest compare` reports a difference in simulated benchmarks.
import { measureDetectionRate, scenarios } from '../../../benchmark/compare/testing/scenarios.ts';

const trials = 10_000;

for (const scenario of scenarios) {
  const percent = (100 * measureDetectionRate(scenario, trials)).toFixed(1);
  process.stdout.write(`${scenario.name}\t${scenario.rounds}\t${percent} %\n`);
}
