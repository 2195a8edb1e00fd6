import { readFileSync } from 'node:fs';

/** Lists the IDs in the tables of one section of the manual's pages on verdicts. */
export function listDocumentedConditions(heading: string): readonly (string | undefined)[] {
  const sections = ['verdicts.md', 'command-verdicts.md'].flatMap((page) =>
    readFileSync(new URL(`../../docs/reference/${page}`, import.meta.url), 'utf8').split('\n## '),
  );
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^\| `([\w-]+)`/gm)].map(([, id]) => id);
}
