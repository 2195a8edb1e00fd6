import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { casRegisterModel } from '../../checkers/models/register.ts';
import { randomHistory } from '../../checkers/testing/random-history.ts';
import { generatorsByModel } from '../../checkers/testing/generators.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { Model } from '../../checkers/models/model.ts';
import { checkFiles } from '../../cli/check/check-files.ts';
import { exportHistory } from './export-history.ts';
import { UsageError } from '../../core/failure.ts';
import { checkFlagsFor, filesOf } from '../../cli/testing/check-flags-for.ts';
import { bin } from '../../cli/testing/installation.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-export-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const reading = { format: undefined, keyed: 'auto' } as const;

/** Interleaved operations on two registers, with a fault in the middle. */
function keyedHistory(seed: number): HistoryEvent[] {
  const model = casRegisterModel(undefined, 'cas-register') as Model;
  const shape = { seed, operations: 12, clients: 3, crashes: 0.1, mutations: seed % 2, values: 3 };
  const questions = generatorsByModel['cas-register'];
  if (questions === undefined) throw new Error('expected questions for cas-register');
  const events: HistoryEvent[] = [];
  const index = (): { index: number; timeNs: number } => ({
    index: events.length,
    timeNs: events.length * 1000,
  });
  for (const event of randomHistory(model, questions, shape)) {
    for (const [key, more] of [['a', 0] as const, [1, 100] as const]) {
      events.push({ ...event, ...index(), key, process: event.process + more });
    }
    const fault = { process: 'nemesis', fault: 'kill', faultId: 0, value: ['n1'] } as const;
    if (events.length === 8) events.push({ ...fault, ...index(), phase: 'begin' });
    if (events.length === 13) events.push({ ...fault, ...index(), phase: 'end' });
  }
  return events;
}

describe.each(['edn', 'jsonl'])('the output of --export %s', (form) => {
  it('has the same verdict, and is unchanged by a second export', async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      const original = join(directory, 'original.jsonl');
      const [first, second] = [join(directory, 'first'), join(directory, 'second')];
      const events = keyedHistory(seed);
      writeFileSync(original, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
      await exportHistory([original], { ...reading, form, output: first });
      await exportHistory([first], { ...reading, form, output: second });
      expect(readFileSync(second, 'utf8')).toBe(readFileSync(first, 'utf8'));
      const [one, other] = filesOf(await checkFiles([original, first], checkFlagsFor()));
      expect(other?.verdict).toEqual(one?.verdict);
      expect(other?.operations).toBe(one?.operations);
      seen.add(String(one?.verdict.valid));
    }
    expect([...seen]).toEqual(expect.arrayContaining(['invalid', 'valid']));
  });
});

describe('dtest check --export', () => {
  it('writes only the history to standard output', async () => {
    const path = join(directory, 'one.jsonl');
    writeFileSync(
      path,
      keyedHistory(1)
        .map((event) => `${JSON.stringify(event)}\n`)
        .join(''),
    );
    const { stdout, stderr, exitCode } = await execa(process.execPath, [
      bin,
      'check',
      path,
      '--export',
      'edn',
    ]);
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/^note: some keys are numbers and others strings[^\n]*$/);
    expect(stdout.split('\n')).toHaveLength(keyedHistory(1).length);
    expect(stdout).toMatch(/^(\{:index \d+, :time \d+, :type :\w+, :process .*\}\n?)+$/);
  });

  it('leaves no partial file', async () => {
    const path = join(directory, 'bad.jsonl');
    writeFileSync(path, '{"process":0,"type":"invoke","f":"read","value":null}\nwhat\n{}\n');
    const output = join(directory, 'never.edn');
    await expect(exportHistory([path], { ...reading, form: 'edn', output })).rejects.toThrow(
      'bad.jsonl:2: expected an event as one JSON object, got "what"',
    );
    expect(() => readFileSync(output)).toThrow('ENOENT');
    expect(() => readFileSync(`${output}.tmp`)).toThrow('ENOENT');
  });

  it.each([
    [['a', 'b'], { form: 'edn', output: undefined }, 'expected one history to export, got 2'],
    [['a'], { form: undefined, output: 'x' }, 'expected --export edn or jsonl with --output'],
    [
      ['/dev/null'],
      { form: 'edn', output: '.' },
      'expected --output to name a file, got the directory .',
    ],
    [
      ['/dev/null'],
      { form: 'edn', output: '/nowhere/x' },
      'expected to write /nowhere/x, but could not',
    ],
  ])('rejects %j %j', async (args, flags, message) => {
    const failure = exportHistory(args, { ...reading, ...flags });
    await expect(failure).rejects.toThrow(UsageError);
    await expect(failure).rejects.toThrow(message);
  });
});
