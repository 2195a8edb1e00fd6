import { Args } from '@oclif/core';
import { benchOptions } from '../../commands/bench/run/options.ts';
import { isWorldName, worldTraits } from '../../core/cluster/world-traits.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { allCellsFlag, ciFlags, flagsFor } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import type { CommonFlags } from '../shared/help.ts';

const { systems: systemsOption, ...otherOptions } = benchOptions;

export default class Bench extends TestCommand {
  static override readonly summary = 'Measure throughput and latency, with and without faults.';

  static override readonly description = [
    'dtest measures every combination of the given values; a combination is called a cell. Each round runs on a new cluster. ' +
      'The rounds of different systems are interleaved, so a slowdown of the machine affects all of them.',
    'All operations are recorded, and every round is checked for linearizability, or for the weaker guarantee that the system declares. ' +
      'The system "null" measures the load generator itself. A system may be named several times, with the same or different settings: raft raft:reads=lease.',
    'Exit codes: 0 all rounds valid, 1 a round was invalid, 2 a round or a gate was inconclusive, 3 a --fail-on regression, 254 invalid arguments, 255 harness error.',
    'Ctrl-C removes the cluster, stops the benchmark and keeps the results so far. The exit code is then 2, unless a round was invalid.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> raft paxos --quick   # about a minute',
    '<%= config.bin %> <%= command.id %> raft paxos',
    '<%= config.bin %> <%= command.id %> raft paxos --concurrency 1,4,16,64,256 --read-ratio 0,0.5,0.9 --world docker',
    '<%= config.bin %> <%= command.id %> raft --rate 500,1000 --arrivals constant --value-size 1024',
    "<%= config.bin %> <%= command.id %> raft paxos --slo 'p99<20ms'   # the highest rate that meets it",
    '<%= config.bin %> <%= command.id %> raft paxos --nemesis kill:leader,partition:isolate-leader --time 30s',
    '<%= config.bin %> <%= command.id %> raft raft:reads=lease --workload ycsb-b --nodes 3,5',
    "<%= config.bin %> <%= command.id %> raft --rounds 8 --baseline bench-raft --fail-on 'throughput<-20%,p99>+30%'",
    '<%= config.bin %> <%= command.id %> null --concurrency 1,64   # the limits of dtest itself',
  ];

  // Accepts any number of systems.
  static override readonly strict = false;

  static override readonly args = {
    system: Args.string({
      description:
        'Systems to benchmark, each with optional settings (raft:reads=lease). Default: raft.',
    }),
  };

  static override readonly flags = {
    // Systems are usually positional arguments; the flag adds to them.
    ...flagsFor({ system: systemsOption, ...otherOptions }),
    ...ciFlags,
    verbose: allCellsFlag,
  };

  static readonly commonFlags: CommonFlags = {
    quick: 'Compare two systems in about a minute.',
    world: 'docker, local, kubernetes or existing.',
    nodes: 'Cluster sizes.',
    concurrency: 'Numbers of clients.',
    rate: 'Operations per second.',
    time: 'Measured duration of each round.',
    nemesis: 'Fault to inject in each round.',
    baseline: 'An earlier benchmark to compare with.',
    'fail-on': 'Exit with code 3 on a regression.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const { loadProject } = await import('../shared/project.ts');
    const line = await this.parse(Bench);
    const project = await loadProject();
    const { junit, markdown, quiet, system, verbose } = line.flags;
    await publisher.reserveFiles({ junit, markdown });
    const { benchConfigured } = await import('../../commands/bench/run/bench.ts');
    const { createBenchOutcome } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { describeBench } = await import('./progress.ts');
    const { time, seed, world } = project.flags;
    const options = {
      time,
      seed,
      // A project may run its tests in the simulator, but virtual time cannot be benchmarked.
      world:
        typeof world === 'string' && isWorldName(world) && worldTraits[world].hasVirtualTime
          ? undefined
          : world,
      ...givenOptions(line, benchOptions),
    };
    const named = [...(line.argv as string[]), ...String(system ?? '').split(',')];
    const systems = named.some((name) => name !== '') ? named : [project.findDefaultSystem() ?? ''];
    const isQuiet = quiet || project.output.quiet === true || this.jsonEnabled();
    const finished = await withProgress(
      {
        quiet: isQuiet,
        describe: describeBench,
        ending: 'removing the cluster; press Ctrl-C again to stop at once',
      },
      (progress) =>
        benchConfigured({ ...options, systems, ...progress }, project.test).catch(project.blame),
    );
    return createBenchOutcome(finished, { verbose, margin: options.margin });
  }
}
