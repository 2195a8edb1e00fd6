// What dtest on a Mac and dtest in its Linux container tell each other, through a directory that both see.
//
// The Mac runs a command until it needs the simulator, and the container then runs it again from its
// start. The container has no Git, no Go and no canvas, and sees other inode numbers. So it gets the
// answers that the Mac has found, and leaves the work that only the Mac can do until it has ended.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getOs } from './platform.ts';
import { overwriteInside } from './files.ts';

/** Names the directory. It is set only in the container. */
export const exchangeVariable = 'DTEST_HOST_EXCHANGE';

const answersFile = 'answers.json';
const notesFile = 'notes.jsonl';

/** What the container leaves for the Mac. */
export type NoteForHost =
  /** A run that lacks its `charts/*.png`. */
  | { readonly kind: 'charts'; readonly directory: string }
  /** A file that dtest has written, and that the Mac must mark as such. */
  | { readonly kind: 'mark'; readonly directory: string; readonly file: string }
  /** dtest itself has chosen the exit code, which could otherwise come from a failed start. */
  | { readonly kind: 'exit' };

let answers: Map<string, unknown> | undefined;

/** Whether this process runs in the container that dtest on a Mac has started. */
export function hasHost(): boolean {
  return process.env[exchangeVariable] !== undefined;
}

function getAnswers(): Map<string, unknown> {
  const directory = process.env[exchangeVariable];
  const text = (): string =>
    directory === undefined ? '[]' : readFileSync(join(directory, answersFile), 'utf8');
  answers ??= new Map(JSON.parse(text()) as [string, unknown][]);
  return answers;
}

/** Keeps an answer for the container. It must be JSON. */
export function recordAnswer(question: readonly string[], answer: unknown): void {
  getAnswers().set(JSON.stringify(question), answer);
}

/** Returns the Mac's answer. It is undefined outside the container, and if the Mac has none. */
export function findHostAnswer(question: readonly string[]): unknown {
  return hasHost() ? getAnswers().get(JSON.stringify(question)) : undefined;
}

/** Computes an answer, unless this is the container and the Mac has done so. */
export function askHost<Answer extends string | boolean | null>(
  question: readonly string[],
  compute: () => Answer,
): Answer {
  const known = findHostAnswer(question) as Answer | undefined;
  if (known !== undefined) return known;
  const answer = compute();
  if (getOs() === 'darwin') recordAnswer(question, answer);
  return answer;
}

/** Does nothing outside the container. */
export function tellHost(note: NoteForHost): void {
  const directory = process.env[exchangeVariable];
  if (directory !== undefined)
    appendFileSync(join(directory, notesFile), `${JSON.stringify(note)}\n`);
}

export function writeAnswers(directory: string): void {
  overwriteInside(directory, answersFile, JSON.stringify([...getAnswers()]));
}

/** Returns each note once. A container that was killed may have left half a line, which is ignored. */
export function readNotes(directory: string): NoteForHost[] {
  const path = join(directory, notesFile);
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return [...new Set(lines)].map((line) => JSON.parse(line) as NoteForHost);
}
