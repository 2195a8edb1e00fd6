import { Args } from '@oclif/core';
import { replayOptions } from '../../api/replay/options.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { flagsFor, quietFlag, verboseFlag } from '../shared/flags.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Replay extends BaseCommand {
  static override readonly summary =
    'Reproduce a saved run with the same operations and faults, at the same relative times.';

  static override readonly description = [
    'A simulated run is deterministic and repeats byte for byte. ' +
      'On a real cluster a failure may not recur every time; --times measures how often it does, ' +
      'with a 95 % Wilson confidence interval. In the simulator, ' +
      'each repetition after the first uses another seed with the same operations and faults.',
    '--world replays the run in another world and reports what cannot be reproduced there. dtest exits with code 1 if at least one repetition fails.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> latest',
    '<%= config.bin %> <%= command.id %> latest --times 5',
    '<%= config.bin %> <%= command.id %> ~/Downloads/failed-run --system ./test/kv.system.ts',
    '<%= config.bin %> <%= command.id %> store/register-raft/2026-01-31T12-00-00.000 --world local',
  ];

  static override readonly args = {
    run: Args.string({ default: 'latest', description: 'Run directory, run name, or latest.' }),
  };

  static override readonly flags = {
    ...flagsFor(replayOptions),
    quiet: quietFlag,
    verbose: verboseFlag,
  };

  static readonly commonFlags: CommonFlags = {
    times: 'Number of repetitions.',
    world: 'World to replay in.',
    system: 'System file to use instead of the saved one.',
    store: 'Results directory.',
    json: 'Print the result as JSON.',
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Replay);
    const { quiet, verbose, json: _, ...options } = flags;
    const { replay } = await import('../../api/replay/replay.ts');
    const { outputReplay } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { describeRun } = await import('../shared/progress-line.ts');
    const replayed = await withProgress(
      { quiet: quiet || this.jsonEnabled(), describe: describeRun },
      (progress) => replay({ ...options, run: args.run, ...progress }),
    );
    return this.finish(outputReplay(replayed, { verbose }));
  }
}
