import { Args } from '@oclif/core';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { type RunFlags, runOptions } from '../../plan/options.ts';
import type { RunOptions } from '../../commands/run/run.ts';
import { tuneForShortWork } from '../../commands/shared/v8-flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import type { CommonFlags } from '../shared/help.ts';
import { runFlags } from './flags.ts';
import { assertOneSystem } from '../shared/system-file.ts';
import type { ReportFiles } from '../shared/ci/output-files.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

export default class Run extends TestCommand {
  static override readonly summary =
    'Run a workload on a cluster under faults, and check the history.';

  static override readonly description = [
    'Exit codes: 0 valid, 1 invalid, 2 unknown (the checker reached a limit, or the run was inconclusive), 3 valid but a threshold was missed, 254 invalid arguments, 255 harness error.',
    'Press Ctrl-C once to stop early and check the history so far, or twice to exit immediately.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> register',
    '<%= config.bin %> <%= command.id %> queue ./dtest.system.ts',
    '<%= config.bin %> <%= command.id %> register --system paxos --nemesis none --time 10s',
    '<%= config.bin %> <%= command.id %> register --nemesis partition:isolate-leader,kill:leader,pause --time 60s',
    '<%= config.bin %> <%= command.id %> register --nemesis power,disk,clock --nemesis-intensity high',
    '<%= config.bin %> <%= command.id %> --system ./app.ts --nemesis upgrade --upgrade-to image=app:2',
    '<%= config.bin %> <%= command.id %> register --world sim --bug raft-stale-leader-read   # a planted bug',
    '<%= config.bin %> <%= command.id %> register --reads local   # reads may be stale: exit code 1',
    '<%= config.bin %> <%= command.id %> register --reads local --stale-reads allow   # but no write may be lost',
    "<%= config.bin %> <%= command.id %> register --rate 500 --threshold 'p99<100ms' --junit junit.xml",
  ];

  static override readonly args = {
    workload: Args.string({
      description:
        'Workload to run; see `dtest list workloads`. Default: register, or the first workload that the system supports.',
    }),
    system: Args.string({
      description: 'System file, in place of --system. It needs no workload before it.',
    }),
  };

  static override readonly flags = runFlags;

  static readonly commonFlags: CommonFlags = {
    system: 'A system file, or a name from `dtest list systems`.',
    world: 'docker, local, sim, kubernetes or existing.',
    nodes: 'Number of nodes.',
    set: 'Change a setting of the system.',
    concurrency: 'Number of clients.',
    rate: 'Operations per second.',
    time: 'Duration of the workload and the faults.',
    nemesis: 'Faults to inject; see `dtest list faults`.',
    seed: 'Random seed for operations and faults.',
    'fail-fast': 'Stop at the first violation.',
    junit: 'Write a JUnit XML report for CI.',
    verbose: 'Print the details too.',
    json: 'Print the result as JSON.',
  };

  protected override async guessReportFiles(): Promise<ReportFiles> {
    const { loadProject } = await import('../shared/project.ts');
    const { junit, markdown } = (await loadProject().catch(() => null))?.output ?? {};
    return { junit, markdown, ...(await super.guessReportFiles()) };
  }

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const { loadProject } = await import('../shared/project.ts');
    const { isPath } = await import('../../plan/registry/find-system.ts');
    const line = await this.parse(Run);
    const isFileFirst = isPath(line.args.workload ?? '');
    const workload = isFileFirst ? line.args.system : line.args.workload;
    const file = isFileFirst ? line.args.workload : line.args.system;
    assertOneSystem(file, line, 'system');
    const project = await loadProject();
    const { output } = project;
    const { junit = output.junit, markdown = output.markdown } = line.flags;
    const verify = line.flags.verify || output.verify === true;
    const verbose = line.flags.verbose || output.verbose === true;
    const isQuiet = line.flags.quiet || output.quiet === true || this.jsonEnabled();
    await publisher.reserveFiles({ junit, markdown });
    tuneForShortWork();
    const { runAndAnnounce } = await import('../../commands/run/run.ts');
    const { assertVerifiable, verifyRun } = await import('../../commands/shared/runs/verify.ts');
    const { createRunOutcome } = await import('./output.ts');
    const { chooseNextStep } = await import('./next-step.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { describeRun } = await import('../shared/progress-line.ts');
    const options = givenOptions(line, runOptions) as RunOptions & RunFlags;
    const system = file ?? options.system ?? project.findDefaultSystem();
    if (verify) assertVerifiable(options.world ?? project.flags.world ?? runOptions.world.default);
    const { run, problems, interrupted } = await withProgress(
      { quiet: isQuiet, describe: describeRun },
      (progress) =>
        runAndAnnounce(
          { ...options, system, workload, ...progress },
          (saved) => {
            // The check of determinism can still fail.
            if (verify) return;
            // The rest of this outcome is printed only if a signal ends the command before its reports.
            const next = {
              command: `dtest report ${shellQuote(saved.path)}`,
              purpose: 'writes the report',
            };
            publisher.announce(
              createRunOutcome(saved, { verbose, notes: [], next, hasReports: false }),
            );
          },
          project.flags,
        ).catch(project.blame),
    );
    publisher.trackSaved(createRunOutcome(run, { verbose, notes: problems }));
    const verified = verify && !interrupted ? [await verifyRun(run)] : [];
    const test = { system: system ?? run.plan.system, workload, options };
    const next = await chooseNextStep(run, test);
    return createRunOutcome(run, { verbose, notes: [...problems, ...verified], next });
  }
}
