import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

/** Asserts that a text is the one in a file. `npm run stories` rewrites the file, so that a change shows as a diff that a person can judge. */
export function expectStory(story: string, path: string): void {
  if (process.env.DTEST_UPDATE === '1') writeFileSync(path, story);
  expect(story).toBe(readFileSync(path, 'utf8'));
}
