import { describe, expect, it } from 'vitest';
import { checkText } from '../testing/check-text.ts';
import type { CheckOptions } from './check.ts';

const checkFile = (text: string, options?: CheckOptions) => checkText('history', text, options);

type Step = readonly ['r' | 'w', key: number, value: number];
type Sessions = readonly (readonly {
  readonly steps: readonly Step[];
  readonly committed: boolean;
}[])[];

const commit = (...steps: Step[]) => ({ steps, committed: true });
const abort = (...steps: Step[]) => ({ steps, committed: false });

function toPlume(sessions: Sessions): string {
  return sessions
    .flatMap((session, id) =>
      session.flatMap(({ steps, committed }, at) =>
        steps.map(
          ([kind, key, value]) => `${kind}(${key},${value},${id},${committed ? 10 * id + at : -1})`,
        ),
      ),
    )
    .join('\n');
}

function toDbcop(sessions: Sessions, toEvent: (step: Step) => object, outcome = 'committed') {
  return sessions.map((session) =>
    session.map(({ steps, committed }) => ({ events: steps.map(toEvent), [outcome]: committed })),
  );
}

const tagged = ([kind, variable, version]: Step) => ({
  [kind === 'r' ? 'Read' : 'Write']: { variable, version: version === 0 ? null : version },
});
const flat = ([kind, variable, value]: Step) => ({
  write: kind === 'w',
  variable,
  value,
  success: true,
});

describe.each<[string, string, (sessions: Sessions) => string]>([
  ['plume-txt', 'lines', toPlume],
  [
    'dbcop-json',
    'with metadata',
    (all) => JSON.stringify({ params: { id: 0 }, info: '', data: toDbcop(all, tagged) }, null, 2),
  ],
  ['dbcop-json', 'compact', (all) => JSON.stringify(toDbcop(all, (step) => step))],
  ['dbcop-json', 'version 0.1', (all) => JSON.stringify(toDbcop(all, flat, 'success'))],
])('%s, %s', (format, _, write) => {
  it('assumes no order between sessions', async () => {
    // The first transaction of one session reads from the second of another.
    const text = write([[commit(['r', 1, 0]), commit(['w', 1, 5])], [commit(['r', 1, 5])]]);
    expect(await checkFile(text)).toMatchObject({ format, verdict: { valid: 'valid' } });
    const { verdict, assumed } = await checkFile(text, { checker: 'rw-register' });
    expect(verdict.valid).toBe('valid');
    expect(JSON.stringify(verdict)).not.toContain('realtime');
    expect(assumed?.consistency).toBe('strong-session-serializable');
  });

  it.each<[string, Sessions]>([
    ['a read of an aborted write', [[abort(['w', 1, 5])], [commit(['r', 1, 5])]]],
    ['a read of a value that nobody wrote', [[commit(['w', 1, 5])], [commit(['r', 1, 6])]]],
    ['a session that misses its own write', [[commit(['w', 1, 5]), commit(['r', 1, 0])]]],
  ])('detects %s', async (_name, sessions) => {
    expect((await checkFile(write(sessions))).verdict.valid).toBe('invalid');
  });

  it('selects the checker for a level', async () => {
    const lostUpdate = write([
      [commit(['w', 1, 4]), commit(['r', 1, 4], ['w', 1, 5])],
      [commit(['r', 1, 4], ['w', 1, 6])],
    ]);
    expect((await checkFile(lostUpdate)).verdict.valid).toBe('valid');
    const { verdict, notes } = await checkFile(lostUpdate, { consistency: 'snapshot-isolation' });
    expect(verdict.valid).toBe('invalid');
    expect(notes.join()).toMatch(/levels that hold/);
    expect(notes.join()).not.toMatch(/strong-read/);
  });
});

it.each<CheckOptions>([
  { consistency: 'strict-serializable' },
  { consistency: 'strong-snapshot-isolation' },
  { model: 'multi-register' },
  { checker: 'rw-register', assume: ['linearizable-keys'] },
])('rejects %j for a format without real time', async (options) => {
  await expect(checkFile('w 1 5\n=====\nr 1 5\n', options)).rejects.toThrow(
    'needs the real-time order',
  );
});

it.each([
  ['w(1,5,0,0)\nr(1,5,0)', ':2: expected "r(KEY,VALUE,SESSION,TRANSACTION)"'],
  ['w(1,5,0,0)\nr(1,5,1,0)', ':2: expected transaction 0 only in session 0'],
  ['[[{"events": []}]]', '"committed": true or false} in transaction 1 of session 1'],
  ['[[{"events": [{"Scan": {}}], "committed": true}]]', 'expected an event such as'],
  ['[[{"events": [', 'expected one complete JSON value'],
])('rejects %j', async (text, message) => {
  await expect(checkFile(text)).rejects.toThrow(message);
});
