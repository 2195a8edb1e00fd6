import { Args, Flags } from '@oclif/core';
import { exploreOptions } from '../../commands/explore/options.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { flagsFor, junitFlag, markdownFlag, quietFlag, verboseFlag } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Explore extends TestCommand {
  static override readonly summary =
    "Interleave an application's requests, and fail each statement.";

  static override readonly description = [
    'FILE exports a system with roles as its default, and `scenarios` by name. A scenario with ' +
      '`prepare` and `requests` needs no assertion: its requests race in pairs, and must leave ' +
      'the rows that some serial order leaves.',
    'A scenario that is a function has assertions. It runs without faults, ' +
      'then with faults at its statements and with its requests interleaved. A failed assertion, a crash, ' +
      'a hang and a transaction that is left open are failures.',
    'Exit codes: 0 valid, 1 invalid, 2 unknown (such as when a scenario fails without faults), 254 invalid arguments, 255 harness error.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> ./shop.explore.ts',
    '<%= config.bin %> <%= command.id %> ./shop.explore.ts --pairs --time 5m --max-failures 10',
    '<%= config.bin %> <%= command.id %> ./shop.explore.ts --faults default,duplicate --junit junit.xml',
    "<%= config.bin %> <%= command.id %> ./shop.explore.ts --scenario charged --pin 'reset after web>db COMMIT'",
  ];

  static override readonly args = {
    file: Args.string({
      required: true,
      description: 'System file that also exports `scenarios`.',
    }),
  };

  static override readonly flags = {
    scenario: Flags.string({
      helpGroup: 'Workload',
      helpValue: 'TEXT',
      description: 'Run only the scenarios whose name contains this text.',
    }),
    ...flagsFor(exploreOptions),
    junit: junitFlag,
    markdown: markdownFlag,
    quiet: quietFlag,
    verbose: verboseFlag,
  };

  static readonly commonFlags: CommonFlags = {
    scenario: 'Run only the scenarios with this in their name.',
    faults: 'Faults to try at each statement.',
    pairs: 'Also try a second fault after the first.',
    pin: 'Run only this case, as a failure prints it.',
    time: 'Budget of each scenario.',
    junit: 'Write a JUnit XML report for CI.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome> {
    const line = await this.parse(Explore);
    const { junit, markdown, scenario, verbose } = line.flags;
    await publisher.reserveFiles({ junit, markdown });
    const { exploreScenarios } = await import('../../commands/explore/explore.ts');
    const { loadScenarios } = await import('../../commands/explore/load-file.ts');
    const { showExploration } = await import('./output.ts');
    const { loadProject } = await import('../shared/project.ts');
    const project = await loadProject();
    const { file } = line.args;
    const options = { ...givenOptions(line, exploreOptions), file, configured: project.test };
    const quiet = line.flags.quiet || this.jsonEnabled();
    return await showExploration({ quiet, verbose }, async (progress) =>
      exploreScenarios(file, await loadScenarios(file, scenario), {
        ...options,
        ...progress,
      }).catch(project.blame),
    );
  }
}
