import { Args } from '@oclif/core';
import type { MergeStep } from '../../commands/campaign/merge/merge.ts';
import { mergeOptions } from '../../commands/campaign/merge/options.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { ciFlags, flagsFor, optionsAmong, verboseFlag } from '../shared/flags.ts';

export default class Merge extends TestCommand {
  static override readonly summary = 'Merge the shards of a campaign that ran with --shard.';

  static override readonly description = [
    'Pass the directories of the shards, or directories that contain them, such as downloaded CI artifacts. The result is the same as if one machine had run the whole campaign.',
    'The exit codes are those of `dtest campaign`. A missing shard gives 2 (unknown); `dtest campaign --resume latest` runs the missing seeds.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> parts',
    '<%= config.bin %> <%= command.id %> parts/*/store --junit junit.xml --markdown summary.md',
  ];

  // Accepts any number of directories.
  static override readonly strict = false;

  static override readonly args = {
    directory: Args.string({
      required: true,
      description: 'Campaign directories, or directories that contain them.',
    }),
  };

  static override readonly flags = { ...flagsFor(mergeOptions), ...ciFlags, verbose: verboseFlag };

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const { argv, flags } = await this.parse(Merge);
    const { junit, markdown, verbose, quiet } = flags;
    await publisher.reserveFiles({ junit, markdown });
    const { merge } = await import('../../commands/campaign/merge/merge.ts');
    const { createCampaignOutcome } = await import('../campaign/output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { count } = await import('../../reports/format.ts');
    const summary = await withProgress(
      {
        quiet: quiet || this.jsonEnabled(),
        describe: ({ done, total }: MergeStep) => `${count(done)}/${count(total)} results`,
      },
      (progress) =>
        merge({ ...optionsAmong(mergeOptions, flags), folders: argv as string[], ...progress }),
    );
    return createCampaignOutcome(summary, { verbose });
  }
}
