import { Console } from 'node:console';
import { Args, Flags } from '@oclif/core';
import { exploreOptions } from '../../explore/options.ts';
import { formatArguments } from '../../api/options/arguments.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { exitCodes } from '../../core/exit-codes.ts';
import { BaseCommand } from '../shared/base-command.ts';
import { wantsColor } from '../shared/color.ts';
import { flagsFor, junitFlag, quietFlag } from '../shared/flags.ts';
import { givenOptions } from '../shared/given-options.ts';
import { getProgramName } from '../shared/program-name.ts';
import type { CommonFlags } from '../shared/help.ts';

export default class Explore extends BaseCommand {
  static override readonly summary =
    'Test an application with one fault at each of its statements, and with interleaved requests.';

  static override readonly description = [
    'FILE exports a system with roles as its default, and `scenarios`: ' +
      'async functions with assertions, by name. Each runs once without faults, ' +
      'then once for each statement and fault. A failed assertion, a crash, ' +
      'a hang and a transaction that is left open are failures.',
    'Exit codes: 0 valid, 1 invalid, 2 unknown (a scenario fails without faults, or no fault was injected), 254 invalid arguments, 255 harness error.',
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
    quiet: quietFlag,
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

  async run(): Promise<unknown> {
    const line = await this.parse(Explore);
    const { junit, quiet, scenario } = line.flags;
    const { exploreScenarios } = await import('../../explore/explore.ts');
    const { loadScenarios } = await import('../../explore/load-file.ts');
    const { renderExplorationJunit } = await import('../../reports/exploration/junit.ts');
    const { formatExploration } = await import('../../reports/exploration/text.ts');
    const { validateOutputPaths, writeFiles } = await import('../shared/ci/output-files.ts');
    const { withProgress } = await import('../shared/with-progress.ts');
    await validateOutputPaths({ junit });
    const { file } = line.args;
    using undo = new DisposableStack();
    // What a scenario or its libraries log must not mix with the result.
    undo.adopt(globalThis.console, (original) => (globalThis.console = original));
    globalThis.console = new Console(process.stderr);
    const scenarios = await loadScenarios(file, scenario);
    const options = givenOptions(line, exploreOptions);
    const { set, delay, timeout } = options;
    const kept = formatArguments(exploreOptions, { set, delay, timeout });
    const formatPin = (pin: string, name: string): string =>
      `${getProgramName()} explore ${[file, ...kept, '--scenario', name, '--pin', pin].map(shellQuote).join(' ')}`;
    const exploration = await withProgress(
      {
        quiet: quiet || this.jsonEnabled(),
        describe: (text: string) => ({ text, stage: text.split(' · ')[0] ?? '' }),
      },
      (progress) => exploreScenarios(file, scenarios, { ...options, ...progress, formatPin }),
    );
    undo.dispose();
    const exitCode = exitCodes[exploration.valid];
    return this.finish({
      text: formatExploration(exploration, { formatPin, color: wantsColor() }),
      json: { ...exploration, exitCode },
      exitCode,
      unwritten: await writeFiles([[junit, () => renderExplorationJunit(exploration, formatPin)]]),
    });
  }
}
