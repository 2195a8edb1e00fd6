import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { formatPage } from '../format-page.ts';

/** Expects a page of the repository to be this text, once formatted. `npm run docs` writes the page instead. */
export async function expectGenerated(path: string, text: string): Promise<void> {
  const file = join(import.meta.dirname, '../../..', path);
  const page = await formatPage(text);
  if (process.env.DTEST_UPDATE === undefined) expect(readFileSync(file, 'utf8')).toBe(page);
  else writeFileSync(file, page);
}
