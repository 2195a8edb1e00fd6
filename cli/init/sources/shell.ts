import { type ShellDialect, tokenizeShell } from '../../../core/host/shell-tokens.ts';
import { type CodeLine, expandLines } from './expand.ts';
import type { SourceFile } from './project.ts';

/** A command line in a file or a flag. */
export interface ShellCommand extends Pick<CodeLine, 'from' | 'output'> {
  /** The number of its code block, if it is in a file. */
  readonly block?: number | undefined;
  /** The whole line, with its prompt and pipes. */
  readonly text: string;
  /** The text of `words`, with its quotes. */
  readonly source: string;
  /** The commands before it that set up its shell, such as `export A=1`. */
  readonly prelude: readonly string[];
  /** Those of them that are on its own line, in order with each `cd`. */
  readonly steps: readonly string[];
  /** The words without their quotes, up to the first pipe, redirection or comment. */
  readonly words: readonly string[];
  /** The `NAME=value` of each `export` that precedes it in its script or code block. */
  readonly exports?: readonly string[];
  /** The `cd` commands that precede it in its file or line. */
  readonly changes: readonly DirectoryChange[];
  /** Set if `source` has several commands, and so cannot be rewritten. `words` has the main one. */
  readonly isVerbatim?: boolean | undefined;
}

export interface DirectoryChange {
  readonly target: string;
  /** Whether it is in the same script or code block as the command. */
  readonly isInBlock: boolean;
}

/** Documentation leaves placeholders such as `<port>`, and the `&` of a URL, unquoted. */
const dialect: ShellDialect = {
  unquoted: /<[\w-]+>|[^\s'"\\|;<>&]|&(?=\w)/,
  unescape: (character, isQuoted) =>
    isQuoted && !'"\\$'.includes(character) ? `\\${character}` : character,
};
/** `me@box:~/kv$ ` */
const prompt = /^\s*(?:[$>%➜❯]\s+|#\s+(?=curl\s)|\S*@\S*[$#%]\s+)?/;
/** `.\bin\kv.exe` */
const windowsProgram = /^(?:\.\\\w|[\w./\\-]+\.exe(?:\s|$))/;
const maxOutputLines = 12;

/** A command whose effect the next one may need: `export A=1`. A build must not run at a restart. */
const setsUpShell = /^(?:export|source|\.|mkdir|ulimit) /;
/** A command such as `cd`. After any other, `;` starts something unrelated. */
const precedesCommand = /^(?:cd|export|source|\.|mkdir|ulimit|rm|sleep|clear|make)$/;
/** A line break after a backslash, or before an option: `kv\n  --port 7001` */
const continuation = /\s*\\[ \t]*\r?\n\s*|\r?\n\s*(?=-)/g;
/** An operator, or the start of a comment: `|` */
const endOfCommand = /^(?:[|;<>&]$|#|\/\/$)/;
/** `2>&1` */
const numberedRedirection = /^\d>/;
/** The backslash in `bin\kv`. */
const windowsSeparator = /(?<=[\w.])\\(?=[\w.])/g;
/** The end of `kv.exe`. */
const windowsExtension = /\.exe\b/;
/** `README.md` */
const markdownFile = /\.(?:md|markdown)$/i;
/** `~~~sh` */
const fenceLine = /^\s*(?:```|~~~)[^`]*$/;
/** Inline code in Markdown, such as `./kv --port 7001` with its backticks. */
const codeSpan = /`+([^`]+)`+/g;
/** A line of Markdown that looks like a command: `$ ./kv` */
const codeOutsideFence =
  /^(?: {4}|\t|\W*curl |\s*\$ |\s+\.\/|(?:\.\/|python|node |go run ).* --?[a-z])/;
/** `curl` */
const curlWord = /\bcurl\b/;
/** A quoted body that continues on the next line: `curl -d '{"key": "a",` */
const openBody = /\s'[{[][^']*$/;
/** `  --port 7001` */
const indentedOption = /^\s+--?[a-z]/i;
/** A line that is neither empty nor a comment: `./kv` */
const commandStart = /^\s*[^\s#]/;

/** Parses a command line. Of `make && program`, only the last command is kept. */
export function parseShellCommand(given: string, from: string, output = ''): ShellCommand {
  const text = given.replaceAll(continuation, ' ');
  const line = removePrompt(text);
  const changes: DirectoryChange[] = [];
  const steps: string[] = [];
  const finish = (source: string, words: readonly string[], rest: string): ShellCommand => {
    const prelude = steps.filter((step) => setsUpShell.test(step));
    return { text, source, prelude, steps, words, from, changes, output: rest };
  };
  let words: string[] = [];
  let start = 0;
  for (const { kind, text: word, value, index } of tokenizeShell(line, dialect)) {
    if (kind === 'unbalanced') continue;
    const source = line.slice(start, index).trim();
    if (word === '&&' || (word === ';' && precedesCommand.test(words[0] ?? ''))) {
      changes.push(...listChanges(words));
      if (setsUpShell.test(source) || words[0] === 'cd') steps.push(source);
      words = [];
      start = index + word.length;
    } else if (endOfCommand.test(word) || numberedRedirection.test(line.slice(index))) {
      return finish(source, words, `${line.slice(index)}\n${output}`);
    } else {
      words.push(value);
    }
  }
  return finish(line.slice(start).trim(), words, output);
}

/** Splits a line at `;`, `&&` and `||`, or at `&`. */
export function splitLine(line: string, at: 'sequence' | 'background'): readonly string[] {
  const operator = at === 'sequence' ? /^(?:;|&&|\|\|)/ : /^&(?![&>])/;
  const parts: string[] = [];
  let start = 0;
  for (const { kind, index } of tokenizeShell(line, dialect)) {
    const found = kind === 'operator' && index >= start ? operator.exec(line.slice(index)) : null;
    if (found === null) continue;
    parts.push(line.slice(start, index));
    start = index + found[0].length;
  }
  return [...parts, line.slice(start)].map((part) => part.trim()).filter((part) => part !== '');
}

export function removePrompt(line: string): string {
  return line.replace(prompt, '');
}

/** Lists the commands in what the user typed, as if it were one script. */
export function listGivenCommands(lines: readonly string[], from: string): readonly ShellCommand[] {
  const script = { path: 'given.sh', text: lines.join('\n') };
  return listShellCommands(script).map((command) => ({ ...command, from }));
}

function listChanges([program, target]: readonly string[]): readonly DirectoryChange[] {
  return program === 'cd' && target !== undefined ? [{ target, isInBlock: true }] : [];
}

/**
 * Lists the command lines of a script, or those in the code blocks and code spans of a Markdown
 * file. Lines of output are listed too, since nothing distinguishes them.
 */
export function listShellCommands(file: SourceFile): readonly ShellCommand[] {
  const lines = file.path.endsWith('.sh')
    ? listCodeLines(file)
    : translateWindows(listCodeLines(file));
  const commands: ShellCommand[] = [];
  const changes: { readonly target: string; readonly block: number }[] = [];
  const preludes = new Map<number, readonly string[]>();
  const exportsByBlock = new Map<number, readonly string[]>();
  for (const { text, from, output, block } of expandLines(file.path, lines)) {
    const command = parseShellCommand(text, from, output);
    const earlier = changes.map((each) => ({ ...each, isInBlock: each.block === block }));
    const exported = command.prelude
      .map((step) => parseShellCommand(step, from).words)
      .filter(([name]) => name === 'export');
    const exports = [
      ...(exportsByBlock.get(block) ?? []),
      ...exported.flatMap((words) => words.slice(1)),
    ];
    const prelude = [...new Set([...(preludes.get(block) ?? []), ...command.prelude])];
    commands.push({
      ...command,
      block,
      changes: [...earlier, ...command.changes],
      exports,
      prelude,
    });
    if (setsUpShell.test(command.source)) preludes.set(block, [...prelude, command.source]);
    for (const { target } of [...command.changes, ...listChanges(command.words)])
      changes.push({ target, block });
    if (command.words[0] === 'export')
      exportsByBlock.set(block, [...exports, ...command.words.slice(1)]);
  }
  return commands.filter(({ words, text }) => words.length > 0 || text.startsWith('>'));
}

/** Rewrites `.\bin\kv.exe` as `./bin/kv`, and drops the line if the file also has it in that form. */
function translateWindows(lines: readonly CodeLine[]): readonly CodeLine[] {
  const texts = new Set(lines.map(({ text }) => text.trim()));
  return lines.flatMap((line) => {
    if (!windowsProgram.test(removePrompt(line.text))) return [line];
    const text = line.text.replaceAll(windowsSeparator, '/').replace(windowsExtension, '');
    return texts.has(text.trim()) ? [] : [{ ...line, text }];
  });
}

function listCodeLines({ path, text }: SourceFile): readonly CodeLine[] {
  const lines = text.replaceAll('\r\n', '\n').split('\n');
  const isScript = path.endsWith('.sh');
  const isMarkdown = markdownFile.test(path);
  const found: CodeLine[] = [];
  let block = 0;
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    const from = `${path}:${at + 1}`;
    if (fenceLine.test(line)) {
      block++;
      continue;
    }
    const isInFence = block % 2 === 1;
    const spans = [...line.matchAll(codeSpan)].map(([, code = '']) => code);
    const isCode = !isMarkdown || isInFence || codeOutsideFence.test(line);
    if (!isInFence && !isScript && spans.length > 0) {
      found.push(...spans.map((text) => ({ text, from, output: readOutput(lines, at), block })));
    } else if (isCode) {
      const last = findLastLine(lines, at);
      const code = lines.slice(at, last + 1).join('\n');
      found.push({ text: code, from, output: readOutput(lines, last), block });
      at = last;
    }
  }
  return found;
}

/** A command continues after a backslash or before an indented option, and a curl command also inside a quoted body. */
function findLastLine(lines: readonly string[], first: number): number {
  let text = '';
  for (let at = first; at < lines.length; at++) {
    text += lines[at] ?? '';
    const isInBody = curlWord.test(text) && openBody.test(text);
    const hasMoreOptions = indentedOption.test(lines[at + 1] ?? '') && commandStart.test(text);
    if (!isInBody && !hasMoreOptions && !text.trimEnd().endsWith('\\')) return at;
  }
  return first;
}

function readOutput(lines: readonly string[], commandLine: number): string {
  const following = lines.slice(commandLine + 1, commandLine + 1 + maxOutputLines);
  const end = following.findIndex((line) => curlWord.test(line));
  return (end < 0 ? following : following.slice(0, end)).join('\n');
}
