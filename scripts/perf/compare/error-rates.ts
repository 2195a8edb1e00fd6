// Prints how often `dtest compare` reports a difference in simulated benchmarks.
import {
  measureOverallRates,
  overallScenarios,
} from '../../../commands/bench/compare/testing/overall-scenarios.ts';
import {
  measureDetectionRate,
  scenarios,
} from '../../../commands/bench/compare/testing/scenarios.ts';

const trials = 10_000;
const overallTrials = 3000;

for (const scenario of scenarios) {
  const percent = (100 * measureDetectionRate(scenario, trials)).toFixed(1);
  process.stdout.write(`${scenario.name}\t${scenario.rounds}\t${percent} %\n`);
}

for (const scenario of overallScenarios) {
  const { errorRate, power } = measureOverallRates(scenario, overallTrials);
  const percents = [errorRate, power].map((share) => `${(100 * share).toFixed(1)} %`);
  process.stdout.write(`${scenario.name}\t${scenario.rounds}\t${percents.join('\t')}\n`);
}
