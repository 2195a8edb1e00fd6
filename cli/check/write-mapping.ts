import { basename } from 'node:path';
import { createCheckProcess } from '../../commands/check/check-process.ts';
import { describeGaps } from '../../commands/check/load-mapping.ts';
import { runTaskOnFile } from '../../commands/check/run-task.ts';
import { type HistoryOptions, createSettings } from '../../commands/check/settings.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { findGaps, gapMarker } from '../../histories/mapping/print/source-text.ts';
import { exitCodeOf } from '../../core/verdict/exit-codes.ts';
import { plural } from '../../reports/format.ts';
import { escapeLine } from '../../reports/markup/terminal.ts';
import { interruptible } from '../shared/interrupt.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { createFile } from '../../core/host/files.ts';

export interface WriteMappingOptions extends HistoryOptions {
  /** The file to create. Default: NAME.mapping.ts in the current directory. */
  readonly output?: string | undefined;
  /** The flags that the command for the generated mapping repeats. */
  readonly keptFlags?: readonly string[];
}

/** Runs `dtest check --write-mapping`, which generates a mapping function for one history. */
export async function writeMapping(
  files: readonly string[],
  { output, keptFlags = [], ...options }: WriteMappingOptions,
): Promise<CommandOutcome> {
  const [file] = files;
  if (file === undefined || files.length > 1) {
    throw new UsageError(`expected one history with --write-mapping, got ${files.length}`);
  }
  const stem = file === '-' ? '' : basename(file).replace(/(?:\.\w+)?(?:\.gz)?$/, '');
  const path = output ?? `${stem.replace(/^[-.]+/, '') || 'history'}.mapping.ts`;
  if (!/\.m?ts$/.test(path)) throw new UsageError(`expected --output to end in .ts, got ${path}`);
  const args = ['dtest', 'check', file, ...keptFlags, '--mapping', path];
  const command = args.map(shellQuote).join(' ');
  using interrupt = interruptible(() => undefined);
  const settings = await createSettings(options);
  await using subprocess = createCheckProcess();
  const session = { settings, subprocess, signal: interrupt.signal };
  const outcome = await runTaskOnFile({ name: 'mapping', argument: { command } }, file, session);
  if ('stopped' in outcome) {
    return {
      text: escapeLine(`${path} was not written: ${outcome.stopped}`),
      json: { schema: 2, mapping: null, stopped: outcome.stopped },
      exitCode: exitCodeOf('unknown', true),
    };
  }
  createMappingFile(path, outcome.result);
  const gaps = findGaps(outcome.result);
  const lines = [
    `Wrote ${path} with ${gaps.length === 0 ? 'no gaps' : plural(gaps.length, 'gap')}.`,
    ...describeGaps(outcome.result).map((gap) => `  ${gap}`),
    `  next: review it${gaps.length === 0 ? '' : `, replace each ${gapMarker}`}, and run: ${command}`,
  ];
  return {
    text: lines.map(escapeLine).join('\n'),
    json: { schema: 2, mapping: path, gaps, command },
    exitCode: 0,
  };
}

function createMappingFile(path: string, text: string): void {
  try {
    createFile(path, text);
  } catch (cause) {
    throw new UsageError(
      (cause as NodeJS.ErrnoException).code === 'EEXIST'
        ? `expected to create ${path}, but it exists; use it with --mapping ${shellQuote(path)}, or name another file with --output`
        : `expected to create ${path}, but could not: ${messageOf(cause)}`,
    );
  }
}
