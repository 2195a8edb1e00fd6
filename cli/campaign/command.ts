import { Args } from '@oclif/core';
import { tuneForSimulation } from '../../commands/shared/v8-flags.ts';
import type { CampaignOptions } from '../../commands/campaign/campaign.ts';
import { campaignOptions } from '../../commands/campaign/options.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { ciFlags, flagsFor, verboseFlag } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import { hideArgv } from '../shared/hide-argv.ts';
import { assertOneSystem } from '../shared/system-file.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Campaign extends TestCommand {
  static override readonly summary =
    'Run many seeds and kinds of faults, and group the failures into bugs.';

  static override readonly description = [
    'dtest runs every combination of the given values. Flags shown with ",..." take several comma-separated values.',
    'What a seed chooses (see --swarm) replaces the default of a flag. If seeds do not choose the load, the default of --rate is 17.',
    'A bug that `dtest remember` has written to dtest-bugs/ is reported, but does not fail the campaign. Once it is fixed, its plan runs first as a regression test.',
    'Exit codes: 0 no failure or only known bugs, 1 a bug is new, has returned or has become more frequent, 2 unknown (such as after a hang, an unrepeated failure or Ctrl-C), 254 invalid arguments, 255 harness error.',
    'Ctrl-C stops the campaign within a few seconds. A failure that it has not repeated by then is listed as unconfirmed. --resume continues it.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %>',
    '<%= config.bin %> <%= command.id %> ./dtest.system.ts --time-limit 10m',
    '<%= config.bin %> <%= command.id %> --systems raft,paxos --seeds 1..10000 --workers 2',
    "<%= config.bin %> <%= command.id %> --nemesis 'partition,kill;power,flaky;all' --nodes 3,5 --time-limit 10m",
    '<%= config.bin %> <%= command.id %> --reads index,local --seeds 1..50   # local reads fail: exit code 1',
    '<%= config.bin %> <%= command.id %> --resume latest',
  ];

  static override readonly args = {
    system: Args.string({ description: 'System file, in place of --systems.' }),
  };

  static override readonly flags = {
    ...flagsFor(campaignOptions),
    ...ciFlags,
    verbose: verboseFlag,
  };

  static readonly commonFlags: CommonFlags = {
    systems: 'Systems under test, or all.',
    workloads: 'Workloads, or all.',
    nemesis: 'Faults to inject; see `dtest list faults`.',
    seeds: 'Seeds for each combination, such as 1..1000.',
    workers: 'Number of parallel runs.',
    'time-limit': 'End within this time.',
    'fail-fast': 'Stop at the first failure.',
    resume: 'Resume a campaign.',
    junit: 'Write a JUnit XML report for CI.',
    verbose: 'Print the details too.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const line = await this.parse(Campaign);
    const { junit, markdown, verbose, quiet, queue } = line.flags;
    hideArgv(queue as string | undefined, 'dtest campaign');
    await publisher.reserveFiles({ junit, markdown });
    const { runCampaign } = await import('../../commands/campaign/campaign.ts');
    const { createCampaignOutcome } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { collectChanges, describeCampaign, waitingText } = await import('./progress.ts');
    const { loadProject } = await import('../shared/project.ts');
    tuneForSimulation();
    const isQuiet = quiet || this.jsonEnabled();
    assertOneSystem(line.args.system, line, 'systems');
    const options = givenOptions(line, campaignOptions);
    // A resumed campaign keeps the test that it began with.
    const project = options.resume === undefined ? await loadProject() : undefined;
    const system =
      line.args.system ??
      (options.systems === undefined ? project?.findDefaultSystem() : undefined);
    const summary = await withProgress(
      {
        quiet: isQuiet,
        describe: describeCampaign,
        waiting: waitingText,
      },
      ({ onProgress, ...progress }) => {
        const update = collectChanges((state) => onProgress?.(state));
        const call: CampaignOptions = {
          ...options,
          ...(system !== undefined && { systems: [system] }),
          ...progress,
          onProgress: (step) => update({ step }),
          onTasks: (tasks) => update({ tasks }),
        };
        return runCampaign(call, project?.test ?? {}).catch(project?.blame);
      },
    );
    return createCampaignOutcome(summary, { verbose });
  }
}
