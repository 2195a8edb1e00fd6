import { type Json, isObject } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import type { HistoryFormat } from './format.ts';
import { parseJson } from '../json.ts';
import { createLineTooLongError, maxLineLength } from './lines.ts';
import {
  type Session,
  type Step,
  type Transaction,
  clearInitialValues,
  interleaveSessions,
} from './sessions.ts';

/**
 * dbcop's histories: an array of sessions, alone or as the field `data`. A session is an array of
 * `{"events": […], "committed": true}`. A read of null, or of a version 0 that is never written, is a
 * read of the initial value.
 */
export const dbcopJson: HistoryFormat = {
  name: 'dbcop-json',
  summary: 'an array of sessions, each an array of transactions with "events", as dbcop writes it',
  lacksRealTime: true,
  *read(chunks, { file }) {
    const text = joinChunks(chunks, file);
    if (text.trim() === '') return;
    const sessions = parseSessions(text, { file, line: 1 });
    clearInitialValues(sessions, (value) => value === 0);
    yield* interleaveSessions(sessions);
  },
};

/** The whole history may be one line, so the limit for a line applies to each event instead. */
function joinChunks(chunks: Iterable<string>, file: string): string {
  let text = '';
  let eventStart = 0;
  for (const chunk of chunks) {
    const end = chunk.lastIndexOf('}');
    if (end >= 0) eventStart = text.length + end;
    text += chunk;
    if (text.length - eventStart > maxLineLength)
      throw createLineTooLongError(file, 1, text.slice(eventStart));
  }
  return text;
}

function parseSessions(text: string, where: SourceLocation): readonly Session[] {
  const document = parseJson(text, where);
  if (document === undefined) throw new BadInput(where, 'one complete JSON value', text);
  const sessions = isObject(document) ? document.data : document;
  if (!isList(sessions) || !sessions.every(isList)) {
    throw new BadInput(where, 'an array of sessions, each an array of transactions', text);
  }
  return sessions.map((session, sessionIndex) =>
    session.map((transaction, index) =>
      parseTransaction(transaction, (expected, got) => {
        const place = `in transaction ${index + 1} of session ${sessionIndex + 1}`;
        return new BadInput(where, `${expected} ${place}`, JSON.stringify(got));
      }),
    ),
  );
}

/** dbcop 0.1 has `success` in place of `committed`, and also records it for each event. */
function parseTransaction(
  transaction: Json,
  createError: (expected: string, got: Json) => BadInput,
): Transaction {
  const { events, success, committed = success } = isObject(transaction) ? transaction : {};
  if (!isList(events) || typeof committed !== 'boolean') {
    throw createError('{"events": […], "committed": true or false}', transaction);
  }
  const steps = events
    .filter((event) => !(committed && isObject(event) && event.success === false))
    .map((event) => {
      const step = parseStep(event);
      if (step !== null) return step;
      throw createError('an event such as {"Write": {"variable": 0, "version": 1}}', event);
    });
  return { steps, isCommitted: committed };
}

/** Parses the tagged form of an event, the compact form, or that of dbcop 0.1. */
function parseStep(event: Json): Step | null {
  if (isList(event)) return event.length === 3 ? createStep(event[0], event[1], event[2]) : null;
  if (!isObject(event)) return null;
  const { Read: read, Write: write, write: isWrite, variable, value } = event;
  if (typeof isWrite === 'boolean') return createStep(isWrite ? 'w' : 'r', variable, value);
  const access = read ?? write;
  if (!isObject(access) || Object.keys(event).length > 1) return null;
  return createStep(access === read ? 'r' : 'w', access.variable, access.version);
}

function createStep(...[kind, key, value]: readonly (Json | undefined)[]): Step | null {
  if (!isAtom(key)) return null;
  if (kind === 'w' && isAtom(value)) return [kind, key, value];
  return kind === 'r' && (value === null || isAtom(value)) ? [kind, key, value] : null;
}

function isAtom(value: Json | undefined): value is number | string {
  return typeof value === 'number' || typeof value === 'string';
}

function isList(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}
