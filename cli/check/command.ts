import { Args } from '@oclif/core';
import { existsSync } from 'node:fs';
import { tuneForShortWork } from '../../commands/shared/v8-flags.ts';
import { checkOptions } from '../../commands/check/options.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import type { Publisher } from '../shared/ci/publisher.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { TestCommand } from '../shared/test-command.ts';
import { optionsAmong } from '../shared/flags.ts';
import { checkFlags } from './flags.ts';
import { pickCheckerFlags } from '../../plan/options/option-values.ts';
import type { CommonFlags } from '../shared/help.ts';
import { storeOption } from '../../plan/options/store.ts';

export default class Check extends TestCommand {
  static override readonly summary = 'Check existing histories, without a cluster.';

  static override readonly description = [
    "Reads dtest's history.jsonl; Jepsen's history.edn, history.txt and logs; Porcupine's KV logs, operations and events; " +
      'JSON Lines and JSON arrays as elle-cli reads them; CSV and TSV; and the sessions of AWDIT, Plume, PolySI and dbcop. ' +
      'Files may be compressed with gzip. The file name - means standard input.',
    'dtest infers the format, the fields, the checker and the model, and prints each inference. If an unrecognized field could change the verdict, the result is unknown.',
    'Exit codes: 0 valid, 1 invalid, 2 unknown, 254 unreadable input.',
  ].join('\n\n');

  static override readonly examples = [
    '<%= config.bin %> <%= command.id %> latest',
    '<%= config.bin %> <%= command.id %> history.jsonl --model cas-register --init 0',
    '<%= config.bin %> <%= command.id %> history.edn --checker list-append --consistency serializable',
    '<%= config.bin %> <%= command.id %> calls.csv --explain-input',
    '<%= config.bin %> <%= command.id %> calls.log --write-mapping',
    '<%= config.bin %> <%= command.id %> calls.log --mapping calls.mapping.ts',
    '<%= config.bin %> <%= command.id %> calls.jsonl --map key=request.path --map-value status:504=info --ignore-field zone',
    '<%= config.bin %> <%= command.id %> etcd_001.log --failed-cas assert',
    '<%= config.bin %> <%= command.id %> history.edn --html history.html',
    '<%= config.bin %> <%= command.id %> history.edn --linearization --json',
    '<%= config.bin %> <%= command.id %> *.edn.gz --quiet --junit junit.xml',
    '<%= config.bin %> <%= command.id %> store/latest --export edn --output history.edn',
  ];

  // Accepts any number of files.
  static override readonly strict = false;

  static override readonly args = {
    file: Args.string({
      required: true,
      description: 'History files, run directories or names, or latest.',
    }),
  };

  static override readonly flags = checkFlags;

  static readonly commonFlags: CommonFlags = {
    checker: 'Checkers to run; see `dtest list checkers`.',
    model: 'A model file, or a name from `dtest list models`.',
    mapping: 'How to read the records of your own format.',
    consistency: 'Isolation level, such as serializable.',
    'explain-input': 'Show how the first records are parsed.',
    'write-mapping': 'Generate a mapping for the history.',
    html: 'Write an HTML report.',
    junit: 'Write a JUnit XML report for CI.',
    json: 'Print the result as JSON.',
  };

  protected async test(publisher: Publisher): Promise<TestOutcome | null> {
    const { argv, flags } = await this.parse(Check);
    const files = await locateRuns(argv as string[]);
    const reading = validateOptions(checkOptions, optionsAmong(checkOptions, flags));
    if (flags['write-mapping']) {
      const { writeMapping } = await import('./write-mapping.ts');
      const { model, checker, format, keyed, sort, results } = flags as Record<
        string,
        string | string[] | undefined
      >;
      const kept = { model, checker, format, results, ...pickCheckerFlags(flags) };
      const keptFlags = Object.entries({ ...kept, keyed, sort }).flatMap(([name, value]) =>
        value === undefined || value === 'auto' ? [] : [`--${name}`, [value].flat().join()],
      );
      const options = { ...reading, output: flags.output, keptFlags };
      return this.finishWithoutTest(await writeMapping(files, options));
    }
    if (flags.export !== undefined || flags.output !== undefined) {
      const { exportFile } = await import('./export.ts');
      const options = { ...reading, form: flags.export, output: flags.output };
      return this.finishWithoutTest({ ...(await exportFile(files, options)), text: '' });
    }
    if (flags['explain-input']) {
      const { explainInputs } = await import('./explain-input.ts');
      return this.finishWithoutTest(await explainInputs(files, { ...reading, model: flags.model }));
    }
    const { checker: checkers = [], model, html, junit, markdown, quiet } = flags;
    await publisher.reserveFiles({ junit, markdown, html });
    const { checkFiles } = await import('./check-files.ts');
    // Large histories have a process of their own.
    tuneForShortWork();
    return await checkFiles(files, {
      ...reading,
      checkers,
      model,
      html,
      junit,
      markdown,
      quiet,
      options: pickCheckerFlags(flags),
      json: this.jsonEnabled(),
      command: this.typed(),
    });
  }
}

/** An argument that is no path may name a run in the results directory, as it does for `dtest replay`. */
async function locateRuns(names: readonly string[]): Promise<readonly string[]> {
  const isPath = (name: string): boolean => name === '-' || existsSync(name);
  if (names.every(isPath)) return names;
  const { formatPath, loadProject } = await import('../shared/project.ts');
  const { locateResult } = await import('../../results/kinds.ts');
  const { store = storeOption.default } = (await loadProject()).flags;
  return names.map((name) => {
    const saved = isPath(name) ? undefined : locateResult(store, name);
    return saved === undefined ? name : formatPath(saved.path);
  });
}
