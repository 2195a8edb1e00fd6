import { crc32c } from '../../bundled/server/wal/crc32c.ts';
import { encodeLatin1 } from './byte-strings.ts';
import type { Trace } from './trace.ts';

/** A trace that records every action of a run as one line. */
export interface Transcript extends Trace {
  readonly events: number;
  readonly draws: number;
  readonly lines: readonly string[];
}

/** About 200 MB of text. */
const maxLines = 2_000_000;

/**
 * Creates a recorder of a simulated run's events, random numbers, messages and writes, for
 * comparing two runs in the determinism check. Recording throws if the run is too long to keep in
 * memory.
 */
export function createTranscript(): Transcript {
  const lines: string[] = [];
  const counts = { events: 0, draws: 0 };
  const write = (line: string): void => {
    if (lines.length >= maxLines) {
      throw new Error(
        `expected at most ${maxLines} draws, messages and writes to compare, got more; verify a shorter run`,
      );
    }
    lines.push(line);
  };
  return {
    lines,
    get events() {
      return counts.events;
    },
    get draws() {
      return counts.draws;
    },
    event(number, timeNs) {
      counts.events = number;
      write(eventLine(number, timeNs));
    },
    draw(stream, draw) {
      counts.draws++;
      write(`${draw} is drawn from ${stream}`);
    },
    note: (who, what, content) => write(`${who} ${what} ${summarize(content)}`),
  };
}

function eventLine(number: number, timeNs: number): string {
  return `event ${number} at ${timeNs} ns`;
}

const maxVerbatimLength = 200;

/** Returns short strings verbatim, and the length and checksum of anything else. */
function summarize(content: string | Uint8Array): string {
  if (typeof content !== 'string') return `${content.length} bytes of sum ${checksum(content)}`;
  if (content.length <= maxVerbatimLength) return JSON.stringify(content);
  return `${content.length} characters of sum ${checksum(encodeLatin1(content))}`;
}

function checksum(bytes: Uint8Array): string {
  return crc32c(bytes).toString(16).padStart(8, '0');
}

/** The first point at which two runs diverge. */
export interface Difference {
  /** The last event that both runs started, or 0. */
  readonly event: number;
  readonly timeNs: number;
  /** Each run's line at that point, or null if the run had ended. */
  readonly first: string | null;
  readonly second: string | null;
}

/** Returns the first difference, or null if the transcripts are identical. */
export function findDifference(first: Transcript, second: Transcript): Difference | null {
  const length = Math.max(first.lines.length, second.lines.length);
  let event = 0;
  let timeNs = 0;
  for (let at = 0; at < length; at++) {
    const one = first.lines[at] ?? null;
    const other = second.lines[at] ?? null;
    if (one !== other) return { event, timeNs, first: one, second: other };
    const begun = one === null ? null : /^event (\d+) at (\d+) ns$/.exec(one);
    if (begun !== null) {
      event = Number(begun[1]);
      timeNs = Number(begun[2]);
    }
  }
  return null;
}
