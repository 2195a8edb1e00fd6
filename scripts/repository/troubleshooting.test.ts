import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runConditions } from '../../runner/verdict/conditions.ts';

const page = readFileSync(new URL('../../docs/troubleshooting.md', import.meta.url), 'utf8');

/** These are either met or violated. */
const neverUnknown = [
  'invariants-hold',
  'no-data-was-lost',
  'one-leader-remained',
  'no-protocol-threw',
];

it('the manual has a remedy for each condition that can make a run UNKNOWN', () => {
  // The IDs are in comments, because the output never shows them.
  const comments = page.match(/(?<=<!-- conditions: ).*(?= -->)/g) ?? [];
  const ids = runConditions.map(({ id }) => id).filter((id) => !neverUnknown.includes(id));
  expect(comments.flatMap((comment) => comment.split(', ')).sort()).toEqual(ids.sort());
});
