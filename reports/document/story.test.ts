import { expect, it } from 'vitest';
import { createReproductionBlocks } from './story.ts';

it('names the faults among the requests that it leaves out, and never breaks a line to copy', () => {
  const writes = Array.from({ length: 30 }, (_, at) => `POST /users/${at}`);
  const requests = ['(db killed)', ...writes, '(web stopped)', 'GET /users'];
  const declaration = `accept: ['[${'PUT /users/{id}/settings, '.repeat(5)}] both succeeded']`;
  const [steps, note] = createReproductionBlocks({ requests, declaration });
  for (const [first] of steps!.forms)
    expect(first).toMatch(/more in the report, with: db killed\)$/u);
  expect(note!.forms).toEqual([[expect.stringContaining(declaration)]]);
});
