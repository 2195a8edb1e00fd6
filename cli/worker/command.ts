import { tuneForSimulation } from '../../commands/shared/v8-flags.ts';
import type { WorkerStep } from '../../commands/campaign/queue/worker.ts';
import { workerOptions } from '../../commands/campaign/queue/worker-options.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { flagsFor, optionsAmong, quietFlag } from '../shared/flags.ts';
import { hideArgv } from '../shared/hide-argv.ts';

export default class Worker extends BaseCommand {
  static override readonly summary = 'Execute runs from the queue of a distributed campaign.';

  static override readonly description =
    'Executes runs of every `dtest campaign` with the same --queue and dtest version until you press Ctrl-C. Workers may join and leave at any time. If a worker dies, another one takes over its runs.';

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> --queue redis://queue.example:6379',
    '<%= config.bin %> <%= command.id %> --queue rediss://queue.example:6379 --workers 8 --idle 10m',
    '<%= config.bin %> campaign --seeds 1..100000 --queue redis://queue.example:6379   # on one machine',
  ];

  static override readonly flags = { ...flagsFor(workerOptions), quiet: quietFlag };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Worker);
    const { quiet, queue } = flags as { readonly quiet: boolean; readonly queue?: string };
    hideArgv(queue, 'dtest worker');
    const { worker } = await import('../../commands/campaign/queue/worker.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { plural } = await import('../../reports/format.ts');
    tuneForSimulation();
    const worked = await withProgress(
      {
        quiet: quiet || this.jsonEnabled(),
        describe: ({ runs }: WorkerStep) => plural(runs, 'run'),
        ending: 'finishing the runs in progress; press Ctrl-C again to stop at once',
      },
      (progress) => worker({ ...optionsAmong(workerOptions, flags), ...progress }),
    );
    return this.finish({ text: plural(worked.runs, 'run'), json: worked, exitCode: 0 });
  }
}
