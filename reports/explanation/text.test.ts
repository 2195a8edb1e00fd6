import { expect, it } from 'vitest';
import type { Explanation } from './explanation.ts';
import { formatExplanationMarkdown } from './text.ts';

it('Markdown has the commands of a reproduction as code, with the names of its nodes', () => {
  const commands = ['curl http://NODE/users', '# web stopped'];
  const explanation = {
    steps: [],
    notes: [],
    lead: { paragraphs: [], stacks: [{ title: 'Commands', stack: ['# n1 stopped'] }] },
    reproduction: { requests: ['GET /users'], commands, declaration: '' },
  } as unknown as Explanation;
  const text = formatExplanationMarkdown(explanation).join('\n\n');
  expect(text).toContain('```text\ncurl http://NODE/users\n# web stopped\n```');
  expect(text).not.toContain('n1');
});
