import { stat } from 'node:fs/promises';
import { UsageError, messageOf } from '../../core/failure.ts';
import { createDraftOfNamedFile } from '../../core/host/files.ts';
import { createCheckProcess } from './check-process.ts';
import { type TaskOutcome, runTaskOnFile } from './run-task.ts';
import { type HistoryOptions, createSettings } from './settings.ts';

export interface ExportOptions extends HistoryOptions {
  readonly form: string | undefined;
  /** The file to write; standard output when undefined. */
  readonly output: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

type ExportOutcome = TaskOutcome<'export'>;

/** `dtest check --export`: converts a history to another format, without checking it. */
export async function exportHistory(
  paths: readonly string[],
  { form, output, signal = new AbortController().signal, ...options }: ExportOptions,
): Promise<ExportOutcome> {
  if (form === undefined) throw new UsageError('expected --export edn or jsonl with --output');
  const [input, ...others] = paths;
  if (input === undefined || others.length > 0) {
    throw new UsageError(`expected one history to export, got ${paths.length}`);
  }
  const settings = await createSettings(options);
  await using subprocess = createCheckProcess();
  const session = { settings, subprocess, signal };
  const write = (path: string | undefined): Promise<ExportOutcome> =>
    runTaskOnFile({ name: 'export', argument: { form, path } }, input, session);
  return await (output === undefined ? write(undefined) : writeAtomically(output, write));
}

/** Lets `write` fill a temporary file, which replaces `path` only if it is complete. */
async function writeAtomically(
  path: string,
  write: (temporaryPath: string) => Promise<ExportOutcome>,
): Promise<ExportOutcome> {
  if ((await stat(path).catch(() => null))?.isDirectory() === true) {
    throw new UsageError(`expected --output to name a file, got the directory ${path}`);
  }
  using draft = await Promise.try(createDraftOfNamedFile, path).catch((cause: unknown) => {
    throw new UsageError(`expected to write ${path}, but could not: ${messageOf(cause)}`);
  });
  const outcome = await write(draft.path);
  if ('result' in outcome) draft.replace();
  return outcome;
}
