// The lines of `timeline.log`: time, node, kind, ID, text, and after ` | ` the system's own data.
import { type TimelineEvent, timelineKinds } from '../../core/run/timeline.ts';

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
  const [, time, node = '', name, id, text = '', output] = linePattern.exec(line) ?? [];
  const kind = timelineKinds.find((each) => each === name);
  if (kind === undefined) return undefined;
  return {
    timeNs: time === '?' ? null : Math.round(1e9 * Number(time)),
    node,
    kind,
    id: id === '-' ? undefined : id,
    text: text.trimEnd().replaceAll(String.raw`\x7c`, '|'),
    output,
  };
}

/** Creates the pattern of a value in an event's output, where it must not be part of a longer word or number. */
export function createValuePattern(value: string): RegExp {
  const escaped = value.replaceAll(/[\\^$.*+?()[\]{}|/]/gu, String.raw`\$&`);
  return new RegExp(String.raw`(?<=^|[^\w.×]|\\x[\da-f]{2}|\\[nrt])${escaped}(?!\w|\.\d)`, 'u');
}
