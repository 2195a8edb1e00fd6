import type { SourceFile } from './project.ts';

/** A command line in a file or a flag. */
export interface ShellCommand {
  /** The words without their quotes, up to the first pipe, redirection or comment. */
  readonly words: readonly string[];
  /** The location, such as `README.md:12` or `--start`. */
  readonly from: string;
  /** The text between this command and the next one, which may show its output. */
  readonly output: string;
  /** The `cd` commands that precede it in its file or line. */
  readonly changes: readonly DirectoryChange[];
}

export interface DirectoryChange {
  readonly target: string;
  /** Whether it is in the same script or code block as the command. */
  readonly isInBlock: boolean;
}

const token = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|<[\w-]+>|[^\s'"\\|;<>&]|&(?=\w))+|&&|[|;<>&]/gs;
const quotedPart = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs;
const maxOutputLines = 12;

/** Parses a command line. Of `make && program`, only the last command is kept. */
export function parseShellCommand(text: string, from: string, output = ''): ShellCommand {
  const line = text.replace(/^\s*(?:[$>%➜❯]\s+|#\s+(?=curl\s))?/, '').replaceAll(/\\\r?\n/g, ' ');
  const changes: DirectoryChange[] = [];
  let words: string[] = [];
  for (const { 0: word, index } of line.matchAll(token)) {
    if (word === '&&' || (word === ';' && words[0] === 'cd')) {
      changes.push(...listChanges(words));
      words = [];
    } else if (/^(?:[|;<>&]$|#|\/\/$)/.test(word) || /^\d>/.test(line.slice(index))) {
      return { words, from, changes, output: `${line.slice(index)}\n${output}` };
    } else {
      words.push(removeQuotes(word));
    }
  }
  return { words, from, changes, output };
}

function listChanges([program, target]: readonly string[]): readonly DirectoryChange[] {
  return program === 'cd' && target !== undefined ? [{ target, isInBlock: true }] : [];
}

function removeQuotes(word: string): string {
  return word.replaceAll(
    quotedPart,
    (_, single?: string, double?: string, escaped?: string) =>
      single ?? double?.replaceAll(/\\(["\\$])/g, '$1') ?? escaped ?? '',
  );
}

/**
 * Lists the command lines of a script, or those in the code blocks and code spans of a Markdown
 * file. Lines of output are listed too, since nothing distinguishes them.
 */
export function listShellCommands({ path, text }: SourceFile): readonly ShellCommand[] {
  const lines = text.split(/\r?\n/);
  const isMarkdown = /\.(?:md|markdown)$/i.test(path);
  const commands: ShellCommand[] = [];
  let changes: readonly DirectoryChange[] = [];
  const add = (command: ShellCommand): void => {
    changes = [...changes, ...command.changes];
    commands.push({ ...command, changes });
    changes = [...changes, ...listChanges(command.words)];
  };
  let isInFence = false;
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    const from = `${path}:${at + 1}`;
    if (/^\s*(?:```|~~~)[^`]*$/.test(line)) {
      isInFence = !isInFence;
      changes = changes.map(({ target }) => ({ target, isInBlock: false }));
      continue;
    }
    const spans = [...line.matchAll(/`+([^`]+)`+/g)].map(([, code = '']) => code);
    const isCode =
      !isMarkdown ||
      isInFence ||
      /^(?: {4}|\t|\W*curl |(?:\.\/|python|node |go run ).* --?[a-z])/.test(line);
    if (!isInFence && spans.length > 0) {
      for (const code of spans) add(parseShellCommand(code, from, readOutput(lines, at)));
    } else if (isCode) {
      const last = findLastLine(lines, at);
      const code = lines.slice(at, last + 1).join('\n');
      add(parseShellCommand(code, from, readOutput(lines, last)));
      at = last;
    }
  }
  return commands.filter(({ words }) => words.length > 0);
}

/** A command continues after a backslash, and a curl command also inside a quoted body. */
function findLastLine(lines: readonly string[], first: number): number {
  let text = '';
  for (let at = first; at < lines.length; at++) {
    text += lines[at] ?? '';
    const isInBody = /\bcurl\b/.test(text) && /\s'[{[][^']*$/.test(text);
    if (!isInBody && !text.endsWith('\\')) return at;
  }
  return first;
}

function readOutput(lines: readonly string[], commandLine: number): string {
  const following = lines.slice(commandLine + 1, commandLine + 1 + maxOutputLines);
  const end = following.findIndex((line) => /\bcurl\b/.test(line));
  return (end < 0 ? following : following.slice(0, end)).join('\n');
}
