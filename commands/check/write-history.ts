import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describeUnrecognized } from '../../histories/mapping/input-report.ts';
import { type EventWriter, writers } from '../../histories/formats/write-jepsen.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { type CheckSettings, openUncheckedHistory } from './check-source.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import { createFileStream } from '../../core/host/files.ts';

/**
 * Writes a history in the format `form` to the new file `path`, or to standard output without one, in bounded
 * memory. Throws `UsageError` if part of the input is not recognized.
 */
export async function writeHistory(
  source: PlainSource,
  settings: CheckSettings,
  { form, path }: { readonly form: string; readonly path: string | undefined },
): Promise<void> {
  const writer = lookUp('form to export', writers, form);
  const history = await openUncheckedHistory(source, settings);
  const events = ensureOrdered(history).events({
    // The exported file would no longer show that something was misread.
    onUnrecognized: (problem) => {
      throw new UsageError(
        `${source.name}: ${describeUnrecognized(problem)}; dtest check without --export says how to map it`,
      );
    },
    onNote: (note) => void process.stderr.write(`note: ${escapeOutput(note)}\n`),
  });
  const text = Readable.from(formatChunks(events, writer));
  await (path === undefined ? writeToStandardOutput(text) : pipeline(text, createFileStream(path)));
}

const minChunkLength = 1 << 16;

function* formatChunks(events: Iterable<HistoryEvent>, writer: EventWriter): Generator<string> {
  let text = '';
  for (const event of events) {
    text += `${writer(event)}\n`;
    if (text.length < minChunkLength) continue;
    yield text;
    text = '';
  }
  if (text !== '') yield text;
}

/** Ignores a reader that closes the pipe early, as in `dtest check --export edn h | head`. */
async function writeToStandardOutput(text: Readable): Promise<void> {
  try {
    await pipeline(text, process.stdout, { end: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
  }
}
