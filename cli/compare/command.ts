import { Args, Flags } from '@oclif/core';
import { compareOptions } from '../../commands/bench/compare/command/options.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { allCellsFlag, flagsFor, junitFlag, markdownFlag } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Compare extends TestCommand {
  static override readonly summary = 'Compare saved runs or benchmarks, and detect regressions.';

  static override readonly description = [
    'Each metric is different (its confidence interval excludes zero), equivalent (the interval lies within --margin) or inconclusive. ' +
      'The intervals of the headline and the gates hold together with 95 % confidence.',
    'With a single benchmark, its other systems are compared with the first. Runs joined by commas are treated as repetitions of one configuration. ' +
      'A gate (--fail-on) fails if the measured change exceeds its limit and is a significant regression.',
    'Exit codes: 0 all results are valid and all gates met, 1 a compared result is invalid, 2 a compared result or a gate is inconclusive, 3 a gate failed, 254 invalid arguments.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> register-raft register-paxos   # the newest run of each',
    '<%= config.bin %> <%= command.id %> bench-raft-paxos   # systems of one benchmark',
    "<%= config.bin %> <%= command.id %> baseline/bench.json bench-raft --fail-on 'throughput<-20%,p99>+30%'",
    '<%= config.bin %> <%= command.id %> store/old/1,store/old/2,store/old/3 store/new/1,store/new/2,store/new/3',
    '<%= config.bin %> <%= command.id %> bench-raft bench-paxos --metrics all --html compare.html --markdown comment.md',
  ];

  // Accepts any number of runs.
  static override readonly strict = false;

  static override readonly args = {
    run: Args.string({
      required: true,
      description:
        'Runs or benchmarks: directories, names (the newest with that name), or latest. The first is the baseline.',
    }),
  };

  static override readonly flags = {
    ...flagsFor(compareOptions),
    markdown: markdownFlag,
    html: Flags.string({
      helpGroup: 'Output',
      helpValue: 'FILE',
      description: 'Write the comparison as a self-contained HTML page.',
    }),
    junit: junitFlag,
    verbose: allCellsFlag,
  };

  static readonly commonFlags: CommonFlags = {
    'fail-on': 'Exit with code 3 on a regression.',
    metrics: 'Metrics to compare, or all.',
    html: 'Write the comparison as an HTML page.',
    junit: 'Write a JUnit XML report for CI.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const line = await this.parse(Compare);
    const { markdown, junit, html, verbose } = line.flags;
    await publisher.reserveFiles({ junit, markdown, html });
    const { compare } = await import('../../commands/bench/compare/command/compare.ts');
    const { createComparisonOutcome } = await import('./output.ts');
    const sources = line.argv as string[];
    const compared = await compare({ ...givenOptions(line, compareOptions), sources });
    return createComparisonOutcome(compared, { command: this.typed(), verbose });
  }
}
