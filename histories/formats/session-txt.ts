import { BadInput, type SourceLocation } from '../bad-input.ts';
import type { HistoryFormat } from './format.ts';
import { splitLines } from './lines.ts';
import {
  type Session,
  type Step,
  clearInitialValues,
  interleaveSessions,
  parseAtom,
} from './sessions.ts';

/** `r KEY VALUE` or `w KEY VALUE`. */
const stepLine = /^\s*([rw])\s+(\S+)\s+(\S+)\s*$/;

/**
 * AWDIT's format for transactions on registers: `r KEY VALUE` and `w KEY VALUE`, with `-----`
 * between transactions and `=====` between sessions. A value that is read but never written is the
 * initial value. That is known only at the end, so the whole file is read into memory first.
 */
export const sessionTxt: HistoryFormat = {
  name: 'session-txt',
  summary:
    'lines "r KEY VALUE" and "w KEY VALUE", "-----" between transactions, "=====" between sessions',
  details: ['A read of any value that was not written to its key is a read of the initial value.'],
  lacksRealTime: true,
  *read(chunks, { file }) {
    const sessions = parseSessions(chunks, file);
    clearInitialValues(sessions, () => true);
    yield* interleaveSessions(sessions);
  },
};

function parseSessions(chunks: Iterable<string>, file: string): readonly Session[] {
  let steps: Step[] = [];
  let session: Session = [{ steps, isCommitted: true }];
  const sessions = [session];
  for (const { text, number } of splitLines(chunks, file)) {
    const line = text.trim();
    if (line === '') continue;
    if (/^(?:-{3,}|={3,})$/.test(line)) {
      if (line.startsWith('=')) sessions.push((session = []));
      steps = [];
      session.push({ steps, isCommitted: true });
    } else steps.push(parseStep(line, { file, line: number }));
  }
  return sessions;
}

function parseStep(line: string, where: SourceLocation): Step {
  const [, kind, key = '', value = ''] = stepLine.exec(line) ?? [];
  if (kind === 'r' || kind === 'w') return [kind, parseAtom(key), parseAtom(value)];
  throw new BadInput(where, '"r KEY VALUE", "w KEY VALUE", "-----" or "====="', line);
}
