// The lines of `timeline.log`: time, node, kind, ID, text, and after ` | ` the system's own data.
import { type TimelineEvent, timelineKinds } from '../../core/run/timeline.ts';
import { plural } from '../format.ts';
import { parseEventFields } from './event-fields.ts';

const legend =
  "seconds, node, kind, ID (m: message, p: client, f: fault), description | the system's data";

/** The header has the number of events, which shows whether a copy of the file is complete. */
export function formatTimeline(
  events: readonly TimelineEvent[],
  comments: readonly string[],
): string {
  const header = [legend, `${events.length} events`, ...comments].map((line) => `# ${line}`);
  return `${[...header, ...events.map(formatTimelineEvent)].join('\n')}\n`;
}

interface ParsedTimeline {
  readonly events: TimelineEvent[];
  /** What is wrong with the file, as clauses such as `is cut short`. */
  readonly damage: readonly string[];
}

/** Skips the lines that it cannot read. A file may not state its number of events. */
export function parseTimeline(text: string): ParsedTimeline {
  const lines = text.split(/\r?\n/u);
  const isCut = lines.pop() !== '';
  const eventLines = lines.filter((line) => line !== '' && !line.startsWith('#'));
  const [, stated = 0] = /^# (\d+) events$/u.exec(lines[1] ?? '') ?? [];
  const unreadable = eventLines.filter((line) => !linePattern.test(line)).length;
  return {
    events: eventLines.flatMap((line) => parseTimelineEvent(line) ?? []),
    damage: [
      ...(isCut || text === '' || eventLines.length < Number(stated) ? ['is cut short'] : []),
      ...(unreadable === 0 ? [] : [`has ${plural(unreadable, 'unreadable line')}`]),
    ],
  };
}

export function formatTimelineEvent({
  timeNs,
  node,
  kind,
  id = '-',
  text,
  output,
}: TimelineEvent): string {
  const time = timeNs === null ? '?' : (timeNs / 1e9).toFixed(6);
  const start = `${time.padStart(10)} ${node.padEnd(2)} ${kind.padEnd(7)} ${id}`;
  const said = text === '' ? '' : ` ${text.replaceAll('|', String.raw`\x7c`)}`;
  return `${start}${said}${output === undefined ? '' : ` | ${output}`}`;
}

const linePattern = /^ *(\?|-?\d+\.\d+) (\S+) +(\S+) +(\S+) ?([^|]*)(?:\| ?(.*))?$/u;

/** Returns undefined for a comment, and for a kind of event that only a later version knows. */
export function parseTimelineEvent(line: string): TimelineEvent | undefined {
  const [, time, node = '', name, id, said = '', output] = linePattern.exec(line) ?? [];
  const kind = timelineKinds.find((each) => each === name);
  if (kind === undefined) return undefined;
  const text = said.trimEnd().replaceAll(String.raw`\x7c`, '|');
  return {
    timeNs: time === '?' ? null : Math.round(1e9 * Number(time)),
    node,
    kind,
    id: id === '-' ? undefined : id,
    text,
    output,
    ...parseEventFields(kind, text),
  };
}
