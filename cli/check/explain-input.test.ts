import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { explainInputs } from './explain-input.ts';
import { expectFits } from '../shared/ci/testing/schemas.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-explain-input-'));
afterAll(() => rmSync(directory, { recursive: true }));

function save(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const flags = { format: undefined, keyed: 'auto' } as const;
const table = save(
  'h.csv',
  'worker,cmd,file,value,start_ms,end_ms\n5,SET,/a,8,10,12\n6,GET,/b,,11,15\n',
);

it('shows the roles, the first records and what is unrecognized', async () => {
  const { text, json, exitCode } = await explainInputs([table], flags);
  expect(text).toMatch(/^ {2}process +worker +guessed$/m);
  expect(text).toContain('→ process 5 invoke SET, input 8, at 0 ms');
  expect(text).toContain('process 6 ok get, output null, at 5 ms');
  expect(text).toContain('next: use --write-mapping');
  expect(exitCode).toBe(2);
  expectFits('check-input.json', json);
});

it('applies a mapping file', async () => {
  const mapping = save('mapping.json', '{"fields": {"key": "file"}}');
  const { text, exitCode } = await explainInputs([table], { ...flags, mapping });
  expect(text).toMatch(/^ {2}key +file +given$/m);
  expect(exitCode).toBe(0);
});

it('shows what it read before an error', async () => {
  const file = save(
    'h.jsonl',
    '{"process":1,"type":"invoke","f":"read"}\n{"process":2,"type":"ok","f":"read"}\n',
  );
  const { text, exitCode } = await explainInputs([file], flags);
  expect(text).toContain('→ process 2 ok read');
  expect(text).toContain(':2: expected an invocation by process 2 first');
  expect(exitCode).toBe(254);
});
