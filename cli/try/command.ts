import { Args, Flags } from '@oclif/core';
import { formatArguments } from '../../plan/options/arguments.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { tryOptions } from '../../commands/try/options.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { wantsColor } from '../shared/color.ts';
import { getProgramName } from '../shared/program-name.ts';
import { flagsFor, quietFlag, verboseFlag } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import { assertOneSystem } from '../shared/system-file.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Try extends BaseCommand {
  static override readonly summary =
    'Smoke-test a system file: its requests, partitions and restarts.';

  static override readonly description = [
    'Waits for the first successful write, sends each operation once with a known expected ' +
      'result, reads and writes through every node, briefly cuts all links, ' +
      'writes to a stopped node, and kills and restarts all nodes with their data. ' +
      'A failed check shows its requests and responses. ' +
      'If dtest has tried an edit of the file with which the check passes, it proposes that edit.',
    'Exit codes: 0 no problem, 1 a problem must be fixed, 2 a run would test less than it appears to, 254 invalid arguments, 255 environment error.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> ./my.system.ts',
    '<%= config.bin %> <%= command.id %> --apply   # write the proposed edits to the file',
    '<%= config.bin %> <%= command.id %> ./my.system.ts --world local --set mode=strict',
    '<%= config.bin %> <%= command.id %> ./my.system.ts --json',
  ];

  static override readonly args = {
    system: Args.string({
      description: 'System file. Default: the system in dtest.config.ts, or dtest.system.ts.',
    }),
  };

  static override readonly flags = {
    system: Flags.string({
      char: 's',
      helpGroup: 'System',
      helpValue: 'FILE',
      description: 'The same as the argument.',
    }),
    ...flagsFor(tryOptions),
    quiet: quietFlag,
    verbose: verboseFlag,
  };

  static readonly commonFlags: CommonFlags = {
    world: 'docker, local, sim, kubernetes or existing.',
    nodes: 'Number of nodes.',
    set: 'Change a setting of the system.',
    timeout: 'Client timeout.',
    apply: 'Write the proposed edits to the file.',
    json: 'Print the result as JSON.',
  };

  async run(): Promise<unknown> {
    const { loadProject } = await import('../shared/project.ts');
    const line = await this.parse(Try);
    const project = await loadProject();
    const { tryConfigured } = await import('../../commands/try/try-system.ts');
    const { UsageError } = await import('../../core/failure.ts');
    const { formatTryResult } = await import('./format.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    assertOneSystem(line.args.system, line, 'system');
    const system = line.args.system ?? line.flags.system ?? project.findDefaultSystem();
    if (system === undefined) {
      throw new UsageError(
        'expected a file that defines a system, got none; dtest init writes one',
      );
    }
    const options = givenOptions(line, tryOptions);
    const { world, context, helperImage } = project.flags;
    const configured = { world, context, helperImage };
    const tried = await withProgress(
      {
        quiet: line.flags.quiet || project.output.quiet === true || this.jsonEnabled(),
        describe: (doing: string) => doing,
        ending: 'removing the cluster; press Ctrl-C again to stop at once',
      },
      (progress) =>
        tryConfigured({ ...configured, ...options, system, ...progress }, project.test).catch(
          project.blame,
        ),
    );
    const exitCode = exitCodes[tried.valid];
    const format = (flags: typeof options): string =>
      [system, ...formatArguments(tryOptions, flags)].map(shellQuote).join(' ');
    const text = formatTryResult(tried, {
      program: getProgramName(),
      given: format({ ...options, apply: undefined }),
      givenToExplore: format({ set: options.set }),
      verbose: line.flags.verbose || project.output.verbose === true,
      color: wantsColor(),
    });
    return this.finish({ text, json: { ...tried, exitCode }, exitCode });
  }
}
