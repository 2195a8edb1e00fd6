// The swarm of a simulated Go program. dtest cannot change its timeouts, so times and rates are
// multiples of the time that its elections take.
import { type SwarmRange, anyOf, narrowRange } from './swarm-ranges.ts';

const electionsPerRun = 16;
/** A program also has timers that do not scale with its elections, and so does TCP. */
const minTimeMs = 8000;
const minTimeoutMs = 300;
const rates = { min: 5, max: 200 };

export function listProgramRanges(electionMs: number): readonly SwarmRange[] {
  const toMs = (elections: number): number => 50 * Math.ceil((elections * electionMs) / 50);
  const toRate = (opsPerElection: number): number =>
    Math.min(rates.max, Math.max(rates.min, Math.round((1000 * opsPerElection) / electionMs)));
  const mixed: SwarmRange = {
    ...narrowRange,
    timeMs: Math.max(minTimeMs, toMs(electionsPerRun)),
    timeoutsMs: [0.3, 0.5, 2].map((elections) => Math.max(minTimeoutMs, toMs(elections))),
    intervalsMs: [1, 2, 3].map(toMs),
    // A key that is soon retired keeps the evidence that later writes would destroy.
    opsPerKey: [5, 200, 200],
    load: (rng) => ({
      concurrency: rng.pick([6, 10, 15]),
      rate: toRate(rng.pick([20, 40, 80])),
      keys: rng.pick([1, 2, 5]),
      readRatio: rng.pick([0.2, 0.5, 0.8]),
    }),
  };
  // A node acts on old messages, which shows only if a read soon follows a write of the same key.
  const staleNodes: SwarmRange = {
    ...mixed,
    intervalsMs: [toMs(4)],
    opsPerKey: [200],
    fewFaults: [anyOf('ambush:pause', 'ambush:isolate')],
    load: (rng) => ({ ...mixed.load(rng), keys: 1, readRatio: 0.8 }),
  };
  // A leader that lasts for a few messages gets writes only if many clients are ready.
  const elections: SwarmRange = {
    ...mixed,
    intervalsMs: [toMs(4)],
    fewFaults: [anyOf('ambush:new-leader', 'ambush:second-election', 'ambush:bare-majority')],
    opsPerKey: [3],
    load: (rng) => ({ ...mixed.load(rng), concurrency: rng.pick([15, 30]), readRatio: 0.2 }),
  };
  // The second fault causes the elections and the catching up that the first one interrupts.
  const crashes: SwarmRange = {
    ...mixed,
    fewFaults: [
      anyOf('ambush:kill', 'ambush:power', 'power:after-sending'),
      anyOf('partition:isolate-leader', 'power:all'),
    ],
  };
  return [mixed, staleNodes, elections, crashes];
}
