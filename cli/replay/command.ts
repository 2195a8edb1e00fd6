import { Args, Flags } from '@oclif/core';
import { validateOptions } from '../../plan/options/accept.ts';
import { replayOptions } from '../../commands/replay/options.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { flagsFor, junitFlag, markdownFlag, quietFlag, verboseFlag } from '../shared/flags.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Replay extends TestCommand {
  static override readonly summary =
    'Repeat a saved run, a remembered bug or a history, and confirm a fix.';

  static override readonly description = [
    'A simulated run is deterministic and repeats byte for byte. ' +
      'On a real cluster a failure may not recur every time; --times measures how often it does, ' +
      'with a 95 % Wilson confidence interval. In the simulator, ' +
      'each repetition after the first uses another seed with the same operations and faults.',
    'If a failure does not recur, dtest tries as many further runs as its recorded rate demands, so that a bug that is still there passes with a probability below 5 %. If --budget is too small for that, the verdict is UNKNOWN. The file of a remembered bug is marked as fixed once its fix is confirmed.',
    '--set, --system and --world change the run, for example to confirm a fix. dtest exits with code 1 if at least one repetition fails. A replay that lost a fault, left operations unsent or was interrupted is UNKNOWN, with code 2.',
    'Of an exploration, the failed cases run again, and the output is that of `dtest explore`.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> latest --times 5',
    '<%= config.bin %> <%= command.id %> failed-run --set reads=index --times 5 --junit junit.xml',
    '<%= config.bin %> <%= command.id %> dtest-bugs/lost-write-1a2b3c.json --budget 2000',
    '<%= config.bin %> <%= command.id %> latest --debug n2@12.35s',
    '<%= config.bin %> <%= command.id %> explore-shop',
    '<%= config.bin %> <%= command.id %> history.edn --system etcd',
    '<%= config.bin %> <%= command.id %> history.edn --system etcd --nemesis-file faults.json',
    '<%= config.bin %> <%= command.id %> ~/Downloads/failed-run --system ./test/kv.system.ts',
    '<%= config.bin %> <%= command.id %> store/register-raft/2026-01-31T12-00-00.000 --world local',
  ];

  static override readonly args = {
    run: Args.string({
      default: 'latest',
      description:
        'Directory or name of a run or exploration, latest, a bug file, a history file, or a Jepsen directory. Add #2 for the second bug of a run.',
    }),
  };

  static override readonly flags = {
    ...flagsFor(replayOptions),
    debug: Flags.string({
      helpGroup: 'Execution',
      helpValue: 'NODE@TIME',
      description:
        'Stop a simulated program at a time of its run, such as n2@12.35s, and attach Delve or GDB. Nothing is checked or saved.',
      exclusive: ['times', 'budget', 'junit', 'markdown', 'json'],
    }),
    junit: junitFlag,
    markdown: markdownFlag,
    quiet: quietFlag,
    verbose: verboseFlag,
  };

  static readonly commonFlags: CommonFlags = {
    times: 'Number of repetitions.',
    budget: 'Maximum number of runs for confirming a fix.',
    world: 'World to replay in.',
    system: 'System to replay on.',
    set: 'Change a setting of the system.',
    debug: 'Attach a debugger to a simulated node at a time.',
    junit: 'Write a JUnit XML report for CI.',
    store: 'Results directory.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome | null> {
    const { args, flags, raw } = await this.parse(Replay);
    const { quiet, verbose, junit, markdown, debug, json: _, ...options } = flags;
    await publisher.reserveFiles({ junit, markdown });
    const { findResult, isForeignHistory, locateResult } = await import('../../results/kinds.ts');
    const validated = validateOptions(replayOptions, options);
    if (debug !== undefined) {
      const { debugRun } = await import('../../commands/replay/debug.ts');
      await debugRun(args.run, debug, validated, (line) => this.logToStderr(line));
      return null;
    }
    const { isBugFile } = await import('../../commands/shared/bugs/project-bugs.ts');
    const { parseBugAddress } = await import('../../commands/shared/bugs/saved-bug.ts');
    const address = parseBugAddress(validated.store, args.run);
    const isRun = address.bugNumber !== undefined;
    const { kind, path } =
      isRun || isBugFile(args.run) || isForeignHistory(validated.store, args.run)
        ? { kind: 'other', path: args.run }
        : await findResult(validated.store, args.run, ['run', 'exploration']);
    if (kind === 'exploration') {
      const { replayExploration } = await import('../../commands/explore/replay.ts');
      const { showExploration } = await import('../explore/output.ts');
      return await showExploration({ quiet: quiet || this.jsonEnabled(), verbose }, (progress) =>
        replayExploration(path, validated, progress),
      );
    }
    const { replay } = await import('../../commands/replay/replay.ts');
    const { createReplayOutcome } = await import('./output.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    const { describeRun } = await import('../shared/progress-line.ts');
    const { formatPath } = await import('../shared/project.ts');
    // A replay becomes `latest` itself, so the command that repeats it must name the saved run.
    const saved = locateResult(validated.store, address.run, ['run']);
    const suffix = isRun ? `#${address.bugNumber}` : '';
    const target = saved === undefined ? args.run : `${formatPath(saved.path)}${suffix}`;
    const replayed = await withProgress(
      { quiet: quiet || this.jsonEnabled(), describe: describeRun },
      (progress) => replay({ ...options, run: path, ...progress }),
    );
    const typedFlags = raw.flatMap((token) => {
      if (token.type === 'arg') return [];
      const hasValue = this.ctor.flags[token.flag]?.type === 'option';
      return hasValue ? [`--${token.flag}`, token.input] : [`--${token.flag}`];
    });
    // Only now are the system's secrets known, which the command line must not show.
    return createReplayOutcome(replayed, { command: this.typed([target, ...typedFlags]), verbose });
  }
}
