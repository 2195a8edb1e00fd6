// Reads the structure of the site from docs/README.md, so that the repository and the sidebar have one
// table of contents.
import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

export const root = join(import.meta.dirname, '../..');
export const homePage = 'scripts/site/home.md';
export const contentsPage = 'docs/README.md';

export interface Page {
  readonly title: string;
  /** From the root of the repository. */
  readonly path: string;
}

export interface Group {
  readonly title: string;
  readonly pages: Page[];
}

/** One of the four parts, each of which has its own sidebar. */
export interface Part {
  readonly title: string;
  /** The first segment of the addresses of its pages. */
  readonly slug: string;
  readonly groups: Group[];
}

/** Parses `## Part`, `### Group` and `- [Page](path): description`. */
export function parseContents(markdown: string): Part[] {
  const parts: Part[] = [];
  for (const line of markdown.split('\n')) {
    const [, level, heading = ''] = /^(##|###) (.+)/.exec(line) ?? [];
    const [, title, link = ''] = /^- \[(.+?)\]\((.+?)\)/.exec(line) ?? [];
    if (level === '##') parts.push({ title: heading, slug: toAnchor(heading), groups: [] });
    const part = parts.at(-1);
    if (level === '###') part?.groups.push({ title: heading, pages: [] });
    if (part === undefined || title === undefined) continue;
    if (part.groups.length === 0) part.groups.push({ title: part.title, pages: [] });
    part.groups.at(-1)?.pages.push({ title, path: posix.join('docs', link) });
  }
  return parts;
}

/** Returns the parts, with the pages beside the examples and the source in the first and the last. */
export function readContents(): Part[] {
  const parts = parseContents(readFileSync(join(root, contentsPage), 'utf8'));
  const listed = new Set(parts.flatMap(listPages).map(({ path }) => path));
  const exclude = ['**/node_modules', '**/testing/released', 'docs', 'dist', 'store'];
  const others = globSync('*/**/*.md', { cwd: root, exclude })
    .filter((path) => !listed.has(path) && path !== homePage)
    .sort()
    .map((path) => ({ title: path.replace(/\/README\.md$/, ''), path }));
  const isExample = ({ path }: Page): boolean => path.startsWith('examples/');
  parts[0]?.groups.push({ title: 'Examples', pages: others.filter(isExample) });
  parts.at(-1)?.groups.push({ title: 'Source', pages: others.filter((page) => !isExample(page)) });
  return parts;
}

export function listPages({ groups }: Part): Page[] {
  return groups.flatMap(({ pages }) => pages);
}

/** Maps the path of each page to its path on the site, such as `manual/ci.md`. */
export function listRoutes(parts: readonly Part[]): ReadonlyMap<string, string> {
  const routes = parts.flatMap((part) =>
    listPages(part).map(({ path }): [string, string] => {
      const segments = path
        .toLowerCase()
        .replace(/(^|\/)readme\.md$/, '$1index.md')
        .split('/');
      const own = segments.filter((segment) => segment !== 'docs' && segment !== part.slug);
      return [path, [part.slug, ...own].join('/')];
    }),
  );
  return new Map([[homePage, 'index.md'], [contentsPage, 'contents.md'], ...routes]);
}

/** Returns the anchor that GitHub gives to a heading, so that a link works in both places. */
export function toAnchor(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}
