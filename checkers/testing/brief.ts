import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

/**
 * Parses a history from lines such as `0 invoke write 1`. An event's time is its index, as in files
 * without times.
 */
export function brief(text: string): OpEvent[] {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return lines.map((line, index) => {
    const [process = '', phase = '', op = '', ...rest] = line.split(' ');
    const value = (rest.length === 0 ? null : JSON.parse(rest.join(' '))) as Json;
    const event = { index, timeNs: index, process: Number(process), op, value };
    return { ...event, phase: phase as OpEvent['phase'] };
  });
}

/** Marks the reads that are invoked at or after an index as final. */
export function markFinalReads(events: readonly OpEvent[], from: number): OpEvent[] {
  const invokedAt = new Map<number, number>();
  return events.map((event) => {
    if (event.phase === 'invoke') invokedAt.set(event.process, event.index);
    const isFinal = event.op === 'read' && (invokedAt.get(event.process) ?? -1) >= from;
    return isFinal ? { ...event, final: true } : event;
  });
}
