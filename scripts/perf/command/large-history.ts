import { createWriteStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { type OpEvent, isFaultEvent } from '../../../core/history/event.ts';
import { generateEvents, generateLines } from '../histories/generate.ts';
import type { HistoryOptions } from '../histories/history-options.ts';

export const layouts = ["dtest's events", 'Jepsen-style events', 'whole operations'] as const;

export type Layout = (typeof layouts)[number];

/** Writes the same valid history of 100 registers in any layout of JSON lines. Returns its size in bytes. */
export async function writeHistory(
  path: string,
  layout: Layout,
  operations: number,
): Promise<number> {
  const options: HistoryOptions = { kind: 'kv', operations, clients: 10, keys: 100, seed: 1 };
  await pipeline(joinLines(formatters[layout](options)), createWriteStream(path));
  return statSync(path).size;
}

const formatters: Readonly<Record<Layout, (options: HistoryOptions) => Iterable<string>>> = {
  "dtest's events": formatEvents,
  'Jepsen-style events': generateLines,
  'whole operations': formatOperations,
};

function* formatEvents(options: HistoryOptions): Generator<string> {
  for (const event of generateEvents(options)) yield JSON.stringify(event);
}

function* formatOperations(options: HistoryOptions): Generator<string> {
  const invocations = new Map<number, OpEvent>();
  for (const event of generateEvents(options)) {
    if (isFaultEvent(event)) continue;
    const { process, op, key, phase, value, timeNs } = event;
    if (phase === 'invoke') {
      invocations.set(process, event);
      continue;
    }
    const invocation = invocations.get(process);
    yield JSON.stringify({
      client: process,
      op,
      key,
      input: invocation?.value,
      output: op === 'read' ? value : null,
      status: phase,
      call: invocation?.timeNs,
      return: timeNs,
    });
  }
}

export function* joinLines(lines: Iterable<string>): Generator<string> {
  let chunk = '';
  for (const line of lines) {
    chunk += `${line}\n`;
    if (chunk.length < 1 << 20) continue;
    yield chunk;
    chunk = '';
  }
  yield chunk;
}
