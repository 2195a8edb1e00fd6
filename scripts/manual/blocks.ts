// Reads the code blocks of a page. README.md describes the comments that may precede them.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

export interface Block {
  readonly language: string;
  readonly text: string;
  /** Its page and line, for messages. */
  readonly place: string;
  /** The directory of examples/ in a copy of which the page continues. */
  readonly example: string | undefined;
  /** The file that the block shows. */
  readonly file: string | undefined;
  /** The name of what the reader must have already. See given.ts. */
  readonly given: string | undefined;
  /** The suite of tests that follows it. */
  readonly suite: string;
  readonly varies: boolean;
  readonly isRun: boolean;
}

export interface Command {
  readonly line: string;
  /** The output that the page shows, which may be empty. */
  readonly shown: string;
}

/** Lists the pages of the manual that are not generated. */
export function listWrittenPages(): string[] {
  return globSync('docs/*.md', { cwd: root }).sort();
}

export function readPage(page: string): string {
  return readFileSync(join(root, page), 'utf8');
}

export function readBlocks(page: string): Block[] {
  const markdown = readPage(page);
  const pattern = /^(?<comments>(?:<!-- .* -->\n+)*)```(?<language>\w+)\n(?<text>[^]*?)^```/gm;
  return [...markdown.matchAll(pattern)].map(({ groups = {}, index }) => {
    const { comments = '', language = '', text = '' } = groups;
    const readComment = (name: string): string | undefined =>
      new RegExp(`^<!-- ${name}: (.+) -->`, 'm').exec(comments)?.[1];
    return {
      language,
      text,
      place: `${page}:${markdown.slice(0, index).split('\n').length}`,
      example: readComment('example'),
      file: readComment('file') ?? /^(?:\/\/|--) (\S+\.\w+)\n/.exec(text)?.[1],
      given: readComment('given'),
      suite: readComment('suite') ?? 'package',
      varies: comments.includes('<!-- varies -->'),
      isRun: readComment('not run') === undefined,
    };
  });
}

/** Lists the commands of a block, without their comments. */
export function listCommands({ language, text }: Block): Command[] {
  if (language !== 'console' && language !== 'sh') return [];
  const joined = text.replaceAll(/\\\n */g, '');
  const parts = language === 'sh' ? joined.trim().split('\n') : joined.split(/^\$ /m).slice(1);
  return parts.map((part) => {
    const [line = '', ...shown] = part.split('\n');
    return { line: line.replace(/ +# .*/, ''), shown: shown.join('\n').trim() };
  });
}

/** Returns the arguments of a line that calls dtest, or null for any other line. */
export function splitArguments(line: string): string[] | null {
  const [, text] = /^(?:npx (?:--no-install )?)?dtest (.*)/.exec(line) ?? [];
  const words = text?.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g);
  return words?.map((word) => word.replaceAll(/'([^']*)'|"([^"]*)"/g, '$1$2')) ?? null;
}
