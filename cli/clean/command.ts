import { Flags } from '@oclif/core';
import type { CleanResult } from '../../api/worlds/clean-worlds.ts';
import { exitCodes } from '../../core/exit-codes.ts';
import { BaseCommand } from '../shared/base-command.ts';

export default class Clean extends BaseCommand {
  static override readonly summary = 'Remove clusters that interrupted runs or --keep left behind.';

  static override readonly description =
    'Removes the containers, networks, volumes, processes and temporary directories of runs whose dtest process has exited, and with --context their Kubernetes namespaces. Active runs, histories and reports are not affected.';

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
    context: Flags.string({
      helpValue: 'NAME',
      description:
        'Also clean the Kubernetes cluster of this kubectl context, and wait until the namespaces are gone.',
    }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Clean);
    const { cleanWorlds } = await import('../../api/worlds/clean-worlds.ts');
    const cleaned = await cleanWorlds({
      includeKept: !flags['leave-kept'],
      context: flags.context,
    });
    this.say(formatCleanResult(cleaned));
    process.exitCode = cleaned.failed.length === 0 ? exitCodes.valid : exitCodes.error;
    return cleaned;
  }
}

function formatCleanResult({ removed, failed }: CleanResult): string {
  const lines = [...removed, ...failed.map((line) => `not cleaned: ${line}`)];
  return lines.length === 0 ? 'nothing was left behind' : lines.join('\n');
}
