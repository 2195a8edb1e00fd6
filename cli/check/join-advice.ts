import { existsSync } from 'node:fs';
import { extname, isAbsolute } from 'node:path';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { escapeLine } from '../../reports/markup/terminal.ts';

/** Formats the next steps for files that may be parts of one history. `typed` is the command that checked them. */
export function formatJoinAdvice(paths: readonly string[], typed: string): readonly string[] {
  const joined = shellQuote(findUnusedName(extname(paths[0] ?? '')));
  const check = replaceFiles(typed, paths, joined);
  // Unlike cat, awk ends the last line of each file. It takes `client=1.json` for an assignment.
  const operands = paths.map((path) =>
    shellQuote(path.includes('=') && !isAbsolute(path) ? `./${path}` : path),
  );
  return [
    `  next: if they are one history: awk 1 ${operands.join(' ')} > ${joined} && ${check}`,
    '  next: otherwise, check each file with its own command',
  ].map(escapeLine);
}

/** Returns a command with one quoted file in place of all that it names. */
export function replaceFiles(typed: string, paths: readonly string[], quoted: string): string {
  return paths
    .reduce(
      (command, path, at) =>
        command.replace(` ${shellQuote(path)} `, () => (at === 0 ? ` ${quoted} ` : ' ')),
      `${typed} `,
    )
    .trimEnd();
}

function findUnusedName(extension: string): string {
  let name = `joined${extension}`;
  for (let number = 2; existsSync(name); number++) name = `joined-${number}${extension}`;
  return name;
}
