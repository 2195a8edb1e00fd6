import { BadInput } from '../bad-input.ts';
import type { HistoryFormat } from './format.ts';
import { splitLines } from './lines.ts';
import {
  type Session,
  type Step,
  clearInitialValues,
  interleaveSessions,
  parseAtom,
} from './sessions.ts';

const stepLine = /^([rw])\((\d+),(\d+),(\d+),(\d+|-1)\)$/;

/** Plume gives this ID to every aborted transaction. */
const abortedId = '-1';

/**
 * The text format of Plume and PolySI: one `r(KEY,VALUE,SESSION,TRANSACTION)` or `w(…)` per line.
 * The transactions of a session are in the order of their first lines, and keys start as 0.
 */
export const plumeTxt: HistoryFormat = {
  name: 'plume-txt',
  summary: 'lines "r(KEY,VALUE,SESSION,TRANSACTION)" and "w(…)", as Plume and PolySI read them',
  details: [
    'Transaction `-1` marks the writes of aborted transactions. A read of 0 is a read of the initial value, unless a transaction writes 0 to that key.',
  ],
  lacksRealTime: true,
  *read(chunks, { file }) {
    const sessions = parseSessions(chunks, file);
    clearInitialValues(sessions, (value) => value === 0);
    yield* interleaveSessions(sessions);
  },
};

function parseSessions(chunks: Iterable<string>, file: string): readonly Session[] {
  const sessions = new Map<string, Session>();
  const transactions = new Map<string, { readonly sessionId: string; readonly steps: Step[] }>();
  for (const { text, number } of splitLines(chunks, file)) {
    const line = text.replaceAll(/\s/g, '');
    if (line === '') continue;
    const where = { file, line: number };
    const [, kind, key = '', value = '', sessionId = '', id = ''] = stepLine.exec(line) ?? [];
    if (kind !== 'r' && kind !== 'w') {
      throw new BadInput(where, '"r(KEY,VALUE,SESSION,TRANSACTION)" or "w(…)" with integers', text);
    }
    const step: Step = [kind, parseAtom(key), parseAtom(value)];
    const known = transactions.get(id);
    if (known !== undefined) {
      if (known.sessionId !== sessionId) {
        throw new BadInput(where, `transaction ${id} only in session ${known.sessionId}`, text);
      }
      known.steps.push(step);
      continue;
    }
    const isCommitted = id !== abortedId;
    if (!isCommitted && kind === 'r') continue;
    const steps = [step];
    if (isCommitted) transactions.set(id, { sessionId, steps });
    const session = sessions.get(sessionId) ?? [];
    session.push({ steps, isCommitted });
    sessions.set(sessionId, session);
  }
  return [...sessions.values()];
}
