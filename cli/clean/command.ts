import { Flags } from '@oclif/core';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { BaseCommand } from '../shared/base-command.ts';

export default class Clean extends BaseCommand {
  static override readonly summary = 'Remove clusters that interrupted runs or --keep left behind.';

  static override readonly description =
    'Removes the containers, networks, volumes, processes and temporary directories of runs ' +
    'whose dtest process has exited, and with --context their Kubernetes namespaces. ' +
    'It also heals the faults that they left in existing clusters. ' +
    'Active runs, histories and reports are not affected. ' +
    'It lists the runs and the worlds that it skips.';

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> --leave-kept',
    '<%= config.bin %> <%= command.id %> --context kind-kind',
  ];

  static override readonly flags = {
    'leave-kept': Flags.boolean({
      default: false,
      description: 'Do not remove clusters that were kept with `dtest run --keep`.',
    }),
    owner: Flags.string({
      helpValue: 'OWNER',
      multiple: true,
      description:
        'Also clean the runs of this dtest process, which cannot be checked from here and which you know to have exited. The list of skipped runs has the value.',
    }),
    context: Flags.string({
      helpValue: 'NAME',
      description:
        'Also clean the Kubernetes cluster of this kubectl context, and wait until the namespaces are gone.',
    }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Clean);
    const { cleanWorlds } = await import('../../plan/worlds/clean-worlds.ts');
    const { createOwnerCheck } = await import('./skipped-runs.ts');
    const { formatCleanResult } = await import('./output.ts');
    const { isAlive, listSkipped } = createOwnerCheck(flags.owner ?? []);
    const cleaned = await cleanWorlds({
      includeKept: !flags['leave-kept'],
      context: flags.context,
      isAlive,
    });
    const skippedRuns = listSkipped();
    this.say(formatCleanResult(cleaned, skippedRuns));
    process.exitCode = cleaned.failed.length === 0 ? exitCodes.valid : exitCodes.error;
    return { ...cleaned, skippedRuns };
  }
}
