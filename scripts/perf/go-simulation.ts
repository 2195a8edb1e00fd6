// Measures the simulation of a Go system under the default faults and load, with the CPU time of its
// nodes. Two invocations must print the same checksums.
//   node scripts/perf/go-simulation.ts SYSTEM_FILE [SEEDS]
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createPlan } from '../../plan/plan.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { runOptions } from '../../plan/options.ts';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';
import { createRunRequest } from '../../commands/run/run.ts';

const [system, seeds = '10'] = process.argv.slice(2);

/** Returns the CPU seconds of this process and of its children, which count once they are reaped. */
async function measureCpu(): Promise<{ own: number; nodes: number }> {
  await sleep(50);
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(' ').slice(13, 17).map(Number);
  const [user = 0, kernel = 0, childUser = 0, childKernel = 0] = ticks;
  return { own: (user + kernel) / 100, nodes: (childUser + childKernel) / 100 };
}

const {
  parts,
  plan: { electionMs },
} = await createRunRequest({ system, world: 'sim' });
const before = await measureCpu();
const startMs = performance.now();
let virtualSeconds = 0;
for (let seed = 1; seed <= Number(seeds); seed++) {
  const plan = createPlan(parts, 'sim', { ...validateOptions(runOptions, { seed }), electionMs });
  const { execution, results, virtualNs } = await simulate(plan, { parts });
  virtualSeconds += virtualNs / 1e9;
  process.stdout.write(`seed ${seed}: ${execution.facts.checksum as string}, ${results.reason}\n`);
}
const wallSeconds = (performance.now() - startMs) / 1000;
const after = await measureCpu();
const own = after.own - before.own;
const nodes = after.nodes - before.nodes;
process.stdout.write(
  `${virtualSeconds.toFixed(0)} virtual seconds in ${wallSeconds.toFixed(1)} s, with ${own.toFixed(1)} s of CPU in dtest and ${nodes.toFixed(1)} s in the nodes: ` +
    `${(virtualSeconds / (own + nodes)).toFixed(1)} per CPU second\n`,
);
