import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tries } from '../core/testing/tries.ts';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf, operationsOf } from '../core/history/history.ts';
import type { Validity, Verdict } from '../core/verdict/verdict.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { createBundledModel } from './models/index.ts';
import { type Guarantee, guarantees } from './sessions/guarantees.ts';
import { sessions } from './sessions.ts';
import { anyHistory } from './testing/any-history.ts';
import { brief } from './testing/brief.ts';

const verdictOn = (events: readonly OpEvent[]) => sessions().check(historyOf(events)) as Verdict;
const write = (process: number, value: number) =>
  `${process} invoke write ${value}\n${process} ok write ${value}\n`;
const read = (process: number, value: number | null) =>
  `${process} invoke read\n${process} ok read ${value}\n`;
const both = write(0, 1) + write(1, 2);

it.each([
  ['monotonic reads', both + read(2, 1) + read(2, 2) + read(2, 1), 'invalid'],
  ['reading the initial value again', both + read(2, 1) + read(2, null), 'invalid'],
  ['read your writes', write(0, 1) + write(0, 2) + read(0, 1), 'invalid'],
  ['monotonic writes', write(0, 1) + write(0, 2) + read(1, 2) + read(1, 1), 'invalid'],
  [
    'writes follow reads',
    write(0, 1) + read(1, 1) + write(1, 2) + read(2, 2) + read(2, 1),
    'invalid',
  ],
  ['a process that reads the write of another', both + read(0, 2), 'valid'],
  [
    'two processes that see the writes in opposite orders',
    both + read(2, 1) + read(2, 2) + read(3, 2) + read(3, 1),
    'valid',
  ],
  [
    'a late crashed write',
    '0 invoke write 1\n0 info write 1\n' + write(0, 2) + read(1, 2) + read(1, 1),
    'valid',
  ],
  ['a value written twice', write(0, 1) + write(1, 1), 'unknown'],
  ['a value never written', read(0, 7), 'unknown'],
  ['an empty history', '', 'unknown'],
])('checks %s', (_name, text, expected) => {
  expect(verdictOn(brief(text)).valid).toBe(expected);
});

it('names the process, the values and the times', () => {
  const { details } = verdictOn(brief(both + read(2, 1) + read(2, 2) + read(2, 1)));
  expect(JSON.stringify(details)).toContain('process 2 read 1, then read 2 at event 7');
  expect(JSON.stringify(details)).toContain('process 2 read 2, then read 1 at event 9');
});

const exchange = fc
  .record({ reading: fc.boolean(), answer: fc.constantFrom(null, 1, 2, 3) })
  .map(({ reading, answer }) =>
    reading ? { op: 'read', value: null, answer } : { op: 'write', value: 0, answer: 0 },
  );

/** Gives every write a unique value, in call order. */
const unique = anyHistory(exchange).map((events) => {
  let count = 0;
  const current = new Map<number, number>();
  const named = events.map((event) => {
    if (event.op !== 'write') return event;
    if (event.phase === 'invoke') current.set(event.process, ++count);
    return { ...event, value: current.get(event.process)! };
  });
  return named.map((event) => {
    if (event.op === 'write' || event.phase !== 'ok' || event.value === null) return event;
    // A read may return the value of a write that failed; the verdict is unknown then.
    return { ...event, value: Math.min(event.value as number, count) || null };
  });
});

const kindOf = {
  'read read': 'monotonic-reads',
  'write read': 'read-your-writes',
  'write write': 'monotonic-writes',
  'read write': 'writes-follow-reads',
} as const;

/** For each process, the transitive closure of the order that the wanted guarantees demand. */
function reference(events: readonly OpEvent[], wanted: readonly Guarantee[] = guarantees): boolean {
  const all = operationsOf(historyOf(events)).filter(
    ({ invoke, complete }) =>
      complete?.phase === 'ok' || (invoke.op === 'write' && complete?.phase !== 'fail'),
  );
  const valueOf = (each: (typeof all)[number]) =>
    Number((each.invoke.op === 'write' ? each.invoke : each.complete!).value);
  return [...new Set(all.map(({ invoke }) => invoke.process))].some((process) => {
    const pairs = new Set<string>();
    const size = 30;
    for (const [place, after] of all.entries()) {
      if (after.invoke.op === 'write') pairs.add(`0 ${valueOf(after)}`);
      if (after.invoke.op === 'read' && after.invoke.process !== process) continue;
      for (const before of all.slice(0, place)) {
        if (before.complete?.phase !== 'ok') continue;
        if (before.invoke.process !== after.invoke.process) continue;
        const kind = `${before.invoke.op} ${after.invoke.op}` as keyof typeof kindOf;
        const isOwnOrder = kind === 'write write' && after.invoke.process === process;
        const isForItself = isOwnOrder && wanted.includes('read-your-writes');
        if (!isForItself && !wanted.includes(kindOf[kind])) continue;
        if (valueOf(before) !== valueOf(after)) pairs.add(`${valueOf(before)} ${valueOf(after)}`);
      }
    }
    for (let middle = 0; middle < size; middle++) {
      for (let from = 0; from < size; from++) {
        if (!pairs.has(`${from} ${middle}`)) continue;
        for (let to = 0; to < size; to++) {
          if (pairs.has(`${middle} ${to}`)) pairs.add(`${from} ${to}`);
        }
      }
    }
    return Array.from({ length: size }, (_, value) => value).some((value) =>
      pairs.has(`${value} ${value}`),
    );
  });
}

it.each<[string, string, Partial<Record<Guarantee, Validity>>]>([
  [
    'a read of an older value',
    both + read(2, 1) + read(2, 2) + read(2, 1),
    { 'monotonic-reads': 'invalid' },
  ],
  [
    'a read that lacks an own write',
    write(0, 1) + read(0, null),
    { 'read-your-writes': 'invalid' },
  ],
  [
    'two writes of one process in the wrong order',
    write(0, 1) + write(0, 2) + read(0, 1),
    { 'read-your-writes': 'invalid' },
  ],
  [
    'two writes that another process saw in the wrong order',
    write(0, 1) + write(0, 2) + read(1, 2) + read(1, 1),
    { 'monotonic-reads': 'unknown', 'monotonic-writes': 'unknown' },
  ],
  ['a correct history', both + read(0, 2), {}],
])('names the guarantees that are broken, or may be, by %s', (_name, text, blamed) => {
  const { parts = [] } = verdictOn(brief(text));
  const found = Object.fromEntries(parts.map(({ checker, valid }) => [checker, valid]));
  const fine = Object.fromEntries(guarantees.map((each) => [each, 'valid']));
  expect(found).toEqual({ ...fine, ...blamed });
});

it('orders the writes of a process for itself alone under read your writes', () => {
  const checker = sessions({ guarantees: ['read-your-writes', 'monotonic-reads'] });
  const check = (text: string) => (checker.check(historyOf(brief(text))) as Verdict).valid;
  const writes = write(0, 1) + write(0, 2);
  expect(check(writes + read(0, 1))).toBe('invalid');
  expect(check(writes + read(1, 2) + read(1, 1))).toBe('valid');
});

it('does not accept monotonic writes alone if a process saw two writes in the wrong order', () => {
  const checker = sessions({ guarantees: ['monotonic-writes'] });
  const check = (text: string) => (checker.check(historyOf(brief(text))) as Verdict).valid;
  const writes = write(0, 1) + write(0, 2);
  expect(check(writes + read(1, 2) + read(1, 1))).toBe('unknown');
  expect(check(writes + read(1, 1) + read(1, 2))).toBe('valid');
});

it('finds the same sets of broken guarantees as the closure', async () => {
  const subsets = fc.oneof(fc.subarray([...guarantees], { minLength: 1 }), {
    arbitrary: fc.constant(guarantees),
    weight: 3,
  });
  const blamed = { invalid: 0, unknown: 0 };
  await fc.assert(
    fc.property(unique, subsets, (events, wanted) => {
      const verdict = sessions({ guarantees: wanted }).check(historyOf(events)) as Verdict;
      if (verdict.valid === 'unknown') return;
      expect(verdict.valid).toBe(reference(events, wanted) ? 'invalid' : 'valid');
      for (const { checker, valid } of verdict.parts ?? []) {
        const alone = reference(events, [checker as Guarantee]);
        expect([checker, valid === 'invalid']).toEqual([checker, alone]);
        if (valid !== 'valid') blamed[valid]++;
        // Leaving out the guarantees that are kept must not change what is broken.
        const others = wanted.filter((each) => each !== checker);
        if (valid === 'valid') expect(reference(events, others)).toBe(verdict.valid === 'invalid');
      }
    }),
    { numRuns: tries(4000) },
  );
  expect(Math.min(...Object.values(blamed))).toBeGreaterThan(tries(3));
});

it('agrees with the closure, and accepts every linearizable history', async () => {
  const seen = { invalid: 0, valid: 0, unknown: 0 };
  await fc.assert(
    fc.property(unique, (events) => {
      const { valid } = verdictOn(events);
      seen[valid]++;
      if (valid === 'unknown') return;
      expect(valid).toBe(reference(events) ? 'invalid' : 'valid');
      if (valid === 'invalid') {
        expect(isLinearizable(historyOf(events), createBundledModel('register'))).toBe(false);
      }
    }),
    { numRuns: tries(4000) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(tries(20));
});
