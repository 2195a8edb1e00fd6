import { messageOf } from '../../../core/message-of.ts';

/**
 * A command in a transcript. A transcript lists commands with their expected output, like
 * CockroachDB's datadriven tests:
 *
 *     # Comments and blank lines are preserved.
 *     propose n1 x
 *     ----
 *     n1 proposed 1 at index 2
 *
 * The output ends at the first blank line. Commands on one line are separated by `;`. A line that
 * starts with `silently` has no output.
 */
export interface Command {
  readonly verb: string;
  /** Positional arguments. */
  readonly positionals: readonly string[];
  /** Arguments of the form `name=value`. */
  readonly named: Readonly<Record<string, string>>;
}

/** Runs a transcript's commands and returns it with their actual outputs. */
export function replay(transcript: string, run: (command: Command) => readonly string[]): string {
  const result: string[] = [];
  let after: 'text' | 'output' | 'old output' = 'text';
  for (const line of transcript.split('\n')) {
    if (line === '----') after = 'old output';
    if (line !== '' && after === 'old output') continue;
    if (line !== '' && after === 'output') result.push('');
    result.push(line);
    after = 'text';
    if (line === '' || line.startsWith('#')) continue;
    result.push('----', ...runLine(line, run));
    after = 'output';
  }
  return result.join('\n');
}

/** Runs one line. An error becomes its output, so that transcripts can test rejections. */
function runLine(line: string, run: (command: Command) => readonly string[]): readonly string[] {
  const isSilent = line.startsWith(silently);
  const texts = (isSilent ? line.slice(silently.length) : line).split(';');
  try {
    const output = texts.flatMap((text) => run(parseCommand(text)));
    return isSilent ? [] : output;
  } catch (error) {
    return [`error: ${messageOf(error)}`];
  }
}

const silently = 'silently ';

function parseCommand(text: string): Command {
  const [verb = '', ...rest] = text.split(' ').filter((word) => word !== '');
  const named = rest.filter((word) => word.includes('=')).map((word) => word.split('=', 2));
  return {
    verb,
    positionals: rest.filter((word) => !word.includes('=')),
    named: Object.fromEntries(named) as Record<string, string>,
  };
}
