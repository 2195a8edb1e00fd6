import { Args } from '@oclif/core';
import { validateOptions } from '../../plan/options/accept.ts';
import { shrinkOptions } from '../../commands/shrink/options.ts';
import { tuneForSimulation } from '../../commands/shared/v8-flags.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { historyFileFlags, pickHistoryFileOptions } from '../check/flags.ts';
import { flagsFor, optionsAmong, quietFlag } from '../shared/flags.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Shrink extends BaseCommand {
  static override readonly summary =
    'Reduce a failed run to a minimal one that fails in the same way.';

  static override readonly description = [
    'For a simulated run, dtest removes operations, clients, keys, faults, nodes and delays. The result is a new run that `dtest replay` reproduces, and its fault schedule.',
    'With --rerun, a failure of a real cluster is run again in its own world, with less time and fewer faults, keys and clients. The result is a new run, its rate of recurrence and a fault schedule. Ctrl-C keeps the best result so far.',
    'Otherwise only the history is reduced, ' +
      'to shrunk.jsonl in the run directory. For a history file in any format that `dtest check` ' +
      'reads, the reduced history is written next to it.',
    'The exit codes are those of `dtest run`: 1 for a failing run.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> latest',
    '<%= config.bin %> <%= command.id %> latest --rerun',
    '<%= config.bin %> <%= command.id %> store/register-raft/2026-01-31T12-00-00.000 --budget 5000',
    '<%= config.bin %> <%= command.id %> latest --budget 30s --json',
    '<%= config.bin %> <%= command.id %> history.edn --model cas-register --init 0',
    '<%= config.bin %> <%= command.id %> calls.csv --mapping calls.mapping.json',
  ];

  static override readonly args = {
    run: Args.string({
      default: 'latest',
      description:
        'Run directory, run name, latest, or a history file. Add #2 for the second bug of a simulated run.',
    }),
  };

  static override readonly flags = {
    ...flagsFor(shrinkOptions),
    ...historyFileFlags,
    quiet: quietFlag,
  };

  static readonly commonFlags: CommonFlags = {
    rerun: 'Shrink the faults and the time on a real cluster.',
    budget: 'Maximum number of runs, or a time limit.',
    store: 'Results directory.',
    checker: 'Checkers to run; see `dtest list checkers`.',
    model: 'A model file, or a name from `dtest list models`.',
    mapping: 'How to read the records of your own format.',
    json: 'Print the result as JSON.',
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Shrink);
    const options = {
      ...validateOptions(shrinkOptions, optionsAmong(shrinkOptions, flags)),
      ...pickHistoryFileOptions(flags),
    };
    const { shrink } = await import('../../commands/shrink/shrink.ts');
    const { describeShrinking, outputShrink } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    tuneForSimulation();
    const shrunk = await withProgress(
      { quiet: flags.quiet || this.jsonEnabled(), describe: describeShrinking },
      (progress) => shrink({ ...options, run: args.run, ...progress }),
    );
    return this.finish(outputShrink(shrunk));
  }
}
