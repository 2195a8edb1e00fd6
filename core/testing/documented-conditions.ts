import { readFileSync } from 'node:fs';

/** Lists the IDs in the table of one command on the manual's page on verdicts. */
export function listDocumentedConditions(heading: string): readonly (string | undefined)[] {
  const page = readFileSync(new URL('../../docs/verdicts.md', import.meta.url), 'utf8');
  const section = page.split('\n### ').find((each) => each.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^\| `([\w-]+)`/gm)].map(([, id]) => id);
}
