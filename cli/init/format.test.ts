import { expect, it } from 'vitest';
import { formatWorkflowResult } from './format.ts';

it('asks for a commit of everything that the workflow needs', () => {
  const result = { written: ['dtest.yml'], command: 'campaign', build: [], open: [] } as const;
  expect(formatWorkflowResult(result)).toMatch(/commit .*system file .*files that install dtest$/);
});
