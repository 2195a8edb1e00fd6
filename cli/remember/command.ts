import { Args } from '@oclif/core';
import { rememberOptions } from '../../commands/shared/bugs/options.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { tuneForSimulation } from '../../commands/shared/v8-flags.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { flagsFor, optionsAmong, quietFlag } from '../shared/flags.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Remember extends BaseCommand {
  static override readonly summary = 'Keep the bug of a failed run in a file of your project.';

  static override readonly description = [
    'dtest searches for a plan that shows the bug often, measures its rate, and writes both to dtest-bugs/ beside the system file. Run it before you fix the bug, and commit the file.',
    'Campaigns then list the bug as known, and do not fail because of it. After the fix, `dtest replay FILE` confirms that the bug is gone, and turns the file into a regression test.',
    'Many bugs show only as a wrong result or an outage. Such a file covers every failure with that symptom after the classes of faults that the bug needs. With --log-line, it covers only runs in which your program logs that text. If that would cover every wrong result, the file excuses nothing, and only becomes a test. A doubt can be remembered too.',
    'Ctrl-C keeps what has been measured so far. The exit code is 0 if the file was written.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> latest',
    "<%= config.bin %> <%= command.id %> store/rw-kv/2026-01-31T12-00-00.000 --note 'issue 42'",
    "<%= config.bin %> <%= command.id %> latest --log-line 'voted twice in term'",
    '<%= config.bin %> <%= command.id %> failed-run#2 --budget 10m',
  ];

  static override readonly args = {
    run: Args.string({
      default: 'latest',
      description: 'Directory or name of a failed run, or latest. Add #2 for its second bug.',
    }),
  };

  static override readonly flags = { ...flagsFor(rememberOptions), quiet: quietFlag };

  static readonly commonFlags: CommonFlags = {
    note: 'Your note on the bug.',
    'log-line': 'Text that your program logs when this bug occurs.',
    budget: 'Maximum number of runs, or a time limit.',
    store: 'Results directory.',
    json: 'Print the result as JSON.',
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Remember);
    const options = validateOptions(rememberOptions, optionsAmong(rememberOptions, flags));
    const { remember } = await import('../../commands/remember/remember.ts');
    const { describeRemembering, outputRemember } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    tuneForSimulation();
    const remembered = await withProgress(
      { quiet: flags.quiet || this.jsonEnabled(), describe: describeRemembering },
      (progress) => remember({ ...options, run: args.run, ...progress }),
    );
    return this.finish(outputRemember(remembered));
  }
}
