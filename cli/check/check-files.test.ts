import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NotText } from '../../core/host/text-file.ts';
import { BadInput } from '../../histories/bad-input.ts';
import { NotKeyed } from '../../histories/events/keyed.ts';
import { checkFiles } from './check-files.ts';
import { UsageError } from '../../core/failure.ts';
import { checkFlagsFor, filesOf } from '../testing/check-flags-for.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-check-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

function file(name: string, content: string | Uint8Array): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const line = (process: number, type: string, f: string, value: unknown): string =>
  `${JSON.stringify({ process, type, f, value })}\n`;

const write = line(0, 'invoke', 'write', 1) + line(0, 'ok', 'write', 1);
const readOf = (value: unknown): string =>
  line(1, 'invoke', 'read', null) + line(1, 'ok', 'read', value);
const valid = write + readOf(1);
const stale = write + readOf(null);
const ednOf = (text: string): string =>
  text
    .replaceAll(/"(\w+)":/g, ':$1 ')
    .replaceAll(/ "(\w+)"/g, ' :$1')
    .replaceAll('null', 'nil');

describe('the input', () => {
  it.each([
    ['plain', valid],
    ['with Windows line breaks', valid.replaceAll('\n', '\r\n')],
    ['with a byte order mark', `\uFEFF${valid}`],
    ['without a last line break', valid.trimEnd()],
    ['in UTF-16, as PowerShell saves it', Buffer.from(`\uFEFF${valid}`, 'utf16le')],
    ['with the line breaks of old Macs', valid.replaceAll('\n', '\r')],
    ['as jq prints it', valid.replaceAll('{', '{\n  ').replaceAll(',', ',\n  ')],
    ['packed with gzip, whatever its name', gzipSync(valid)],
    ['as EDN', ednOf(valid)],
    ['as EDN with a byte order mark', `\uFEFF${ednOf(valid)}`],
    ['as a JSON array', `[${valid.trimEnd().replaceAll('\n', ',')}]`],
    [
      'as text with tabs',
      '0\t:invoke\t:write\t1\r\n0\t:ok\t:write\t1\r\n0\t:invoke\t:read\tnil\r\n0\t:ok\t:read\t1\r\n',
    ],
  ])('may be %s', async (_, content) => {
    const [checked] = filesOf(await checkFiles([file('history', content)], checkFlagsFor()));
    expect(checked).toMatchObject({
      checkers: ['linearizable'],
      model: 'register',
      guessed: true,
      operations: 2,
      verdict: { valid: 'valid' },
    });
  });

  it.each(['history.jsonl', 'history.edn', 'history.txt', 'history.edn.gz'])(
    'may be a directory with a %s',
    async (name) => {
      const run = join(directory, `run-${name}`);
      mkdirSync(run);
      const content = name.includes('edn') ? ednOf(stale) : stale;
      writeFileSync(join(run, name), name.endsWith('gz') ? gzipSync(content) : content);
      const [checked] = filesOf(await checkFiles([run], checkFlagsFor()));
      expect([checked?.file, checked?.verdict.valid]).toEqual([join(run, name), 'invalid']);
    },
  );

  it('has [key value] pairs if reads are invoked with only a key', async () => {
    const pairs =
      line(0, 'invoke', 'write', [7, 1]) +
      line(0, 'ok', 'write', [7, 1]) +
      line(1, 'invoke', 'read', [8, null]) +
      line(1, 'ok', 'read', [8, null]) +
      line(1, 'invoke', 'read', [7, null]) +
      line(1, 'ok', 'read', [7, 1]);
    const path = file('pairs.jsonl', pairs);
    const [auto, no] = [
      filesOf(await checkFiles([path], checkFlagsFor())),
      filesOf(await checkFiles([path], checkFlagsFor({ keyed: 'no' }))),
    ];
    expect([auto[0]?.verdict.valid, no[0]?.verdict.valid]).toEqual(['valid', 'invalid']);
  });

  it('may be several files, with totals at the end', async () => {
    const paths = [file('a', valid), file('b', stale), file('c', '')];
    const { text, exitCode, json } = await checkFiles(paths, checkFlagsFor());
    expect(text.split('\n').at(-1)).toBe('3 files: 1 valid, 1 invalid, 1 unknown');
    expect(exitCode).toBe(1);
    expect(json).toMatchObject({ schema: 2, valid: 'invalid' });
  });

  it('may be many invalid files, of which the text explains five and --json all', async () => {
    const paths = Array.from({ length: 7 }, (_, at) => file(`wrong-${at}`, valid + readOf(7)));
    const brief = await checkFiles(paths, checkFlagsFor({ json: false }));
    expect(brief.text.match(/^INVALID/gm)).toHaveLength(7);
    expect(brief.text.match(/check this file alone/g)).toHaveLength(2);
    expect(brief.exitCode).toBe(1);
    for (const flags of [{ json: true }, { json: false, quiet: true }]) {
      const summaries = filesOf(await checkFiles(paths, checkFlagsFor(flags))).map(
        ({ verdict }) => verdict.summary,
      );
      expect(summaries).toEqual(paths.map(() => filesOf(brief)[0]?.verdict.summary));
    }
  });

  it.each([
    ['a read of nil', stale, '--nil-reads unknown'],
    ['an initial value', readOf(7) + valid, 'with --init 7'],
    ['an early read of nil', readOf(null) + valid + readOf(7), 'check this file alone'],
  ])(
    'may be many, and the sixth invalid one is explained only if a hint applies: %s',
    async (_, content, expected) => {
      const others = Array.from({ length: 5 }, (_, at) => file(`stale-${at}`, stale));
      const paths = [...others, file('sixth.edn', ednOf(content))];
      const { text } = await checkFiles(paths, checkFlagsFor({ json: false }));
      expect(text.slice(text.lastIndexOf('INVALID'))).toContain(expected);
    },
  );

  it('may include an unreadable file, and the others are still checked', async () => {
    const paths = [file('good', valid), file('bad', 'what?\n'), join(directory, 'nowhere')];
    const { text, exitCode, json } = await checkFiles(paths, checkFlagsFor({ quiet: true }));
    expect(text.split('\n').map((each) => each.split(' ')[0])).toEqual([
      'VALID',
      'UNREADABLE',
      'UNREADABLE',
      '3',
    ]);
    expect(text).toContain('3 files: 1 valid, 2 unreadable');
    expect(exitCode).toBe(254);
    expect(json).toMatchObject({
      valid: 'unknown',
      files: [{ file: paths[0] }],
      unreadable: [{ file: paths[1] }, { file: paths[2] }],
    });
  });
});

describe('a history without operations', () => {
  it.each([
    ['nothing', ''],
    ['nothing but faults', line(0, 'info', 'start-partition', null).replace('0', '"nemesis"')],
    ['nothing but blanks', '\n  \n'],
    ['an empty vector', '[]\n'],
    ['nothing, packed', gzipSync('')],
  ])('is unknown: %s', async (_, content) => {
    const outcome = await checkFiles([file('empty', content)], checkFlagsFor());
    expect(outcome.exitCode).toBe(2);
    expect(outcome.text).toContain('UNKNOWN');
    expect(outcome.text).toContain('the history has no operations, so there was nothing to check');
  });
});

describe('unreadable input', () => {
  const damaged = (content: string, at: number, byte: number): Uint8Array => {
    const bytes = Buffer.from(content);
    bytes[at] = byte;
    return bytes;
  };

  it.each<[string, string | Uint8Array, new (...all: never[]) => Error, string]>([
    ['a damaged byte', damaged(valid, 70, 0xff), NotText, 'damaged: expected UTF-8 text, got'],
    [
      'a damaged bracket',
      damaged(valid, 0, 0x28),
      UsageError,
      'looks like none of the known formats',
    ],
    ['a zero byte', damaged(valid, 60, 0), BadInput, 'damaged:2: expected an event as one JSON'],
    [
      'binary data',
      Uint8Array.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0]),
      UsageError,
      'known formats',
    ],
    ['a page of the web', '<!DOCTYPE html>\n', UsageError, 'got a web page'],
    [
      'half of a gzip file',
      gzipSync(valid).subarray(0, 30),
      UsageError,
      'expected a complete gzip file',
    ],
    [
      'an answer that may be to either of two questions',
      line(0, 'invoke', 'write', 1) + line(0, 'invoke', 'write', 2) + line(0, 'ok', 'write', 1),
      BadInput,
      'damaged:3: expected process 0 to run one operation at a time (it invoked another in line 1',
    ],
    [
      'a completion of nothing',
      line(0, 'ok', 'read', 1),
      BadInput,
      'damaged:1: expected an invocation',
    ],
    [
      'a line of 20 MB',
      `${write}{"a":"${'x'.repeat(20_000_000)}"}\n`,
      BadInput,
      'damaged:3: expected a line of at most',
    ],
    [
      'an operation of no model',
      line(0, 'invoke', 'zap', 1),
      UsageError,
      'no checker supports all of these operations: zap',
    ],
  ])('is rejected with what was expected: %s', async (_, content, kind, message) => {
    const failure = checkFiles([file('damaged', content)], checkFlagsFor());
    await expect(failure).rejects.toThrow(kind);
    await expect(failure).rejects.toThrow(message);
  });

  it('is rejected if a value is not the expected pair', async () => {
    const failure = checkFiles([file('unpaired', valid)], checkFlagsFor({ keyed: 'yes' }));
    await expect(failure).rejects.toThrow(NotKeyed);
  });

  it('includes a directory without a history', async () => {
    const empty = join(directory, 'without');
    mkdirSync(empty);
    await expect(checkFiles([empty], checkFlagsFor())).rejects.toThrow(
      `but ${empty} has no history.jsonl, history.edn, history.txt`,
    );
  });

  it('does not include a truncated last line, which gets a note', async () => {
    const [checked] = filesOf(
      await checkFiles([file('torn', stale.slice(0, -10))], checkFlagsFor()),
    );
    expect(checked?.verdict.summary).toBe(
      'no read succeeded, so nothing shows the effect of the other operations',
    );
    expect(checked?.notes).toEqual([
      `${join(directory, 'torn')}:4: the last line is truncated and was skipped`,
    ]);
  });
});

describe('choice of checker', () => {
  it('combines the selected checkers', async () => {
    const flags = checkFlagsFor({ checkers: ['stats', 'linearizable', 'stats'] });
    const outcome = await checkFiles([file('two', stale)], flags);
    const [checked] = filesOf(outcome);
    expect(checked?.checkers).toEqual(['stats', 'linearizable']);
    expect(checked?.verdict.parts?.map((part) => [part.checker, part.valid])).toEqual([
      ['stats', 'valid'],
      ['linearizable', 'invalid'],
    ]);
    expect(outcome.text).toContain(
      'checkers stats and linearizable, model register (guessed), 2 operations',
    );
    expect(outcome.text).toContain('cannot be linearized');
  });

  it('streams if all checkers can, and otherwise adds a note', async () => {
    const checkWith = async (checkers: readonly string[]) => {
      const flags = checkFlagsFor({ checkers, stream: true });
      return filesOf(await checkFiles([file('streamed', stale)], flags))[0];
    };
    const both = await checkWith(['stats', 'linearizable']);
    expect([both?.verdict.valid, both?.notes]).toEqual(['invalid', []]);
    const whole = await checkWith(['stats', 'monotonic']);
    expect(whole?.notes).toEqual([
      'monotonic needs the whole history, so --stream kept all of it in memory',
    ]);
  });

  it('uses the given model and options', async () => {
    const read = line(0, 'invoke', 'read', null) + line(0, 'ok', 'read', 88);
    const path = file(
      'init',
      read + line(0, 'invoke', 'write', 5) + line(0, 'ok', 'write', 5) + readOf(5),
    );
    const checkWith = async (given: Parameters<typeof checkFlagsFor>[0]) =>
      filesOf(await checkFiles([path], checkFlagsFor(given)))[0]?.verdict.valid;
    expect(await checkWith({ model: 'cas-register' })).toBe('invalid');
    expect(await checkWith({ model: 'cas-register', options: { init: '88' } })).toBe('valid');
    expect(await checkWith({ options: { init: '88' } })).toBe('valid');
    expect(await checkWith({ model: 'stack' })).toBe('unknown');
  });

  it('notes options that no checker accepts', async () => {
    const flags = checkFlagsFor({ checkers: ['stats'], options: { total: '5' }, model: 'stack' });
    const [checked] = filesOf(await checkFiles([file('noted', valid)], flags));
    expect(checked?.notes).toEqual([
      '--total has no effect on stats: it is for bank',
      '--model has no effect on stats',
    ]);
  });

  it.each([
    [{ checkers: ['linearisable'] }, 'did you mean "linearizable"?'],
    [{ model: 'regster' }, 'did you mean "register"?'],
    [{ format: 'xml' }, 'expected a format'],
    [{ options: { init: 'x' } }, 'expected --init as JSON, such as 0, null or \'"a"\', got x'],
    [{ checkers: ['bank'], options: { total: 'all' } }, 'expected --total as an integer, got all'],
    [{ checkers: ['lock'], options: { lease: '5' } }, 'expected a duration for --lease'],
    [
      { checkers: ['list-append'], options: { consistency: 'x' } },
      'list-append: expected a consistency level',
    ],
    [{ model: 'counter', options: { init: '"x"' } }, 'linearizable: expected'],
    [{ maxMemory: 'much' }, 'expected --max-memory as 500MB or 2GB, got "much"'],
    [{ timeout: 'soon' }, 'expected a duration for --timeout'],
  ])('is rejected: %j', async (given, message) => {
    const failure = checkFiles([file('refused', valid)], checkFlagsFor(given));
    await expect(failure).rejects.toThrow(UsageError);
    await expect(failure).rejects.toThrow(message);
  });

  it('prints one line per file with --quiet', async () => {
    const paths = [file('q1', stale), file('q2', valid)];
    const { text } = await checkFiles(paths, checkFlagsFor({ quiet: true }));
    expect(text.split('\n')).toEqual([
      expect.stringMatching(/^INVALID .*q1: not linearizable: /),
      expect.stringMatching(/^VALID .*q2: all 2 operations/),
      '2 files: 1 valid, 1 invalid',
    ]);
  });

  it('suggests next steps', async () => {
    const { text } = await checkFiles([file("it's", stale)], checkFlagsFor({ command: '' }));
    expect(text).toContain(
      `next: dtest check '${join(directory, "it'\\''s")}' --json   # shows all`,
    );
    expect(text).toContain('next: --model NAME and --init JSON choose another model');
  });

  it('suggests --init if a value was never written', async () => {
    const path = file(
      'initial',
      '{"process":0,"type":"invoke","f":"read","value":null}\n{"process":0,"type":"ok","f":"read","value":"a"}\n',
    );
    const { text } = await checkFiles([path], checkFlagsFor());
    expect(text).toContain(`was the initial value "a"? The violation disappears with --init '"a"'`);
  });

  it('shows evidence that is neither a linearizability failure nor a cycle', async () => {
    const bank =
      line(0, 'invoke', 'read', null) +
      line(0, 'ok', 'read', { a: 5, b: 5 }) +
      line(0, 'invoke', 'read', null) +
      line(0, 'ok', 'read', { a: 11, b: -1 });
    const { text } = await checkFiles([file('bank', bank)], checkFlagsFor());
    expect(text).toContain('✗  2. event 2  process 0: read → {a: 11, b: -1}');
  });
});

it('does not suggest one initial value for keys that started with different ones', async () => {
  const rows = [9, 10].flatMap((value, key) => [
    { op: 'get', key, value, start: 0, end: 1 },
    { op: 'put', key, value, start: 2, end: 3 },
    { op: 'get', key, value, start: 4, end: 5 },
  ]);
  const { text } = await checkFiles([file('started.json', JSON.stringify(rows))], checkFlagsFor());
  expect(text).toContain('--first-values unknown');
  expect(text).not.toContain('use --init');
});
