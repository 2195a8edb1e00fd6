import { setImmediate } from 'node:timers/promises';
import { createCheckProcess } from '../../commands/check/check-process.ts';
import type { ExplainedEvent, ExplainedInput } from '../../histories/review/explain-input.ts';
import { runTaskOnFile } from '../../commands/check/run-task.ts';
import { type HistoryOptions, createSettings } from '../../commands/check/settings.ts';
import { describeUnrecognized } from '../../histories/mapping/input-report.ts';
import { exitCodeOf, exitCodes } from '../../core/verdict/exit-codes.ts';
import { interruptible } from '../shared/interrupt.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

/** The `--json` output (docs/schema/check-input.json). */
export interface ExplainInputJson {
  readonly schema: 2;
  readonly files: readonly ExplainedInput[];
  readonly stopped: readonly { readonly file: string; readonly reason: string }[];
}

/**
 * Runs `dtest check --explain-input`, which reports how each history file is interpreted. The exit
 * code is 0 only if every file was understood.
 */
export async function explainInputs(
  paths: readonly string[],
  options: HistoryOptions,
): Promise<CommandOutcome> {
  using interrupt = interruptible(() => undefined);
  const { signal } = interrupt;
  const settings = await createSettings(options);
  await using subprocess = createCheckProcess();
  const session = { settings, subprocess, signal };
  const files: ExplainedInput[] = [];
  const stopped: ExplainInputJson['stopped'][number][] = [];
  for (const file of paths) {
    // A small file is explained without a turn of the event loop, which delivers signals.
    await setImmediate();
    const outcome = await runTaskOnFile({ name: 'explain', argument: undefined }, file, session);
    if ('result' in outcome) files.push(outcome.result);
    else stopped.push({ file, reason: outcome.stopped });
    if (signal.aborted && stopped.length > 0) break;
  }
  const isUnderstood =
    stopped.length === 0 && files.every(({ unrecognized }) => unrecognized.length === 0);
  const isReadable = files.every(({ error }) => error === null);
  return {
    text: [
      ...files.map(formatExplanation),
      ...stopped.map(({ file, reason }) => `${file}: ${reason}`),
    ].join('\n\n'),
    json: { schema: 2, files, stopped } satisfies ExplainInputJson,
    exitCode: isReadable
      ? exitCodeOf(isUnderstood ? 'valid' : 'unknown', true)
      : exitCodes.badInput,
  };
}

const shapes = { events: ', one event per record', operations: ', one operation per record' };

function formatExplanation(explained: ExplainedInput): string {
  const { file, format, shape, fields, records, events, notes, unrecognized, error } = explained;
  const width = Math.max(0, ...fields.map(({ field }) => field.length));
  const sections = {
    Fields: fields.map(
      ({ role, field, source }) => `${role.padEnd(11)}  ${field.padEnd(width)}  ${source}`,
    ),
    'First records': records.flatMap(({ line, record, events: made }) => [
      `line ${line}: ${truncate(JSON.stringify(record))}`,
      ...(made.length === 0 ? ['skipped'] : made.map(formatEvent)).map((text) => `  → ${text}`),
    ]),
    'First events, as the checkers receive them': events.map(formatEvent),
    Notes: notes,
    Unrecognized: [
      ...unrecognized.map(describeUnrecognized),
      ...(unrecognized[0]?.options ?? []).map((flags) => `next: use ${flags}`),
    ],
    Unreadable: error === null ? [] : [error],
  };
  const blocks = Object.entries(sections)
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [title, ...lines.map((line) => `  ${line}`)].join('\n'));
  return [`${file}: ${format}${shape === null ? '' : shapes[shape]}`, ...blocks].join('\n\n');
}

function formatEvent({ process, phase, op, key, value, timeNs, error }: ExplainedEvent): string {
  const parts = [
    `process ${process} ${phase}${op === undefined ? '' : ` ${op}`}`,
    ...(key === undefined ? [] : [`key ${JSON.stringify(key)}`]),
    `${phase === 'invoke' ? 'input' : 'output'} ${truncate(JSON.stringify(value))}`,
    ...(error === undefined ? [] : [`error ${truncate(JSON.stringify(error))}`]),
    ...(timeNs === undefined ? [] : [`at ${timeNs / 1e6} ms`]),
  ];
  return parts.join(', ');
}

function truncate(text: string): string {
  return text.length <= 200 ? text : `${text.slice(0, 199)}…`;
}
