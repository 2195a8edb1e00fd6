import { expect } from 'vitest';
import { type HistoryEvent, isFaultEvent } from '../../../../core/history/event.ts';
import { describeFault } from '../../../../core/faults/fault-spans.ts';
import type { Json } from '../../../../core/json.ts';
import type { Results } from '../../../../core/run/run.ts';
import {
  type ExplainedStep,
  type Explanation,
  formatSeconds,
} from '../../../../reports/explanation/explanation.ts';

/**
 * Asserts that the steps have every process, operation and value that the headline names, and that
 * each step about an operation or a fault agrees with the events of the history.
 */
export function expectFaithful(explanation: Explanation, events: readonly HistoryEvent[]): void {
  const { headline, summary, steps } = explanation;
  const text = steps.map((step) => step.text).join('\n');
  const context = `${headline}\n${text}`;
  // The headline names a cycle, and its steps give the reasons.
  const reasons = [...text.matchAll(/must precede T\d+ \(\w+\): (.*)/gu)].map(
    ([, why = '']) => why,
  );
  if (reasons.length === 0) expect(headline).toContain(summary);
  else
    expect(
      reasons.some((why) => summary.includes(why)),
      context,
    ).toBe(true);
  expect(steps.length).toBeLessThanOrEqual(12);
  const times = steps.filter(({ when }) => when !== '').map(({ timeNs }) => timeNs);
  expect(times, context).toEqual(times.toSorted((one, other) => one - other));

  const byIndex = new Map(events.map((event) => [event.index, event]));
  for (const step of steps) {
    const own = (step.events ?? []).map((index) => byIndex.get(index));
    if (step.kind === 'operation') expectOperation(step, own);
    if (step.kind === 'fault') expectFault(step, own);
  }
  if (
    !steps.some(({ kind }) => kind === 'operation') ||
    explanation.notes.some((note) => note.includes('more operations'))
  )
    return;

  const operations = events.filter((event) => !isFaultEvent(event));
  const claims = reasons
    .reduce((rest, why) => rest.replace(why, ''), summary)
    .replaceAll(derived, '');
  for (const [process] of claims.matchAll(/process \d+/gu))
    expect(text, context).toContain(`${process}:`);
  for (const op of new Set(operations.map((event) => event.op))) {
    for (const [call] of claims.matchAll(
      new RegExp(`\\b${op} (?:→ )?-?\\d+(?: → \\d+)?(?= (?:on|by|began|ended|had)\\b)`, 'gu'),
    )) {
      expect(text, context).toContain(call);
    }
  }
  const values = new Set(operations.flatMap(({ value }) => listNumbers(value)));
  const shown = new Set(text.match(numbers));
  const named = claims.replaceAll(/process \d+/gu, '').match(numbers) ?? [];
  expect(
    named.filter((each) => values.has(each) && !shown.has(each)),
    context,
  ).toEqual([]);
}

/** By an entry of `not tried`, the words that would claim it. For a fault, those are its name. */
const claimsOfUntried: Readonly<Record<string, RegExp>> = {
  failover: /took over/u,
  'isolating the leader': /\(leader\) cut off/u,
  restart: /\brestarted\b/u,
  'power loss': /power loss|lost power/u,
  faults: /\w fault:|\w fault\)/u,
};

/** Asserts that a headline and its story tell of nothing that the run has not exercised. */
export function expectNothingUntried(text: string, { exercised }: Results): void {
  const { failovers, notTried } = exercised!;
  // A system without a leader owes no failover, so `not tried` does not list it.
  const names = [
    ...notTried.map((entry) => entry.replace(/ \(.*/su, '')),
    ...(failovers === 0 ? ['failover'] : []),
  ];
  for (const name of names)
    expect(text, `not tried: ${name}`).not.toMatch(claimsOfUntried[name] ?? `${name} fault`);
}

const numbers = /(?<![\w.])-?\d+(?![\w.])/gu;

/** The numbers of a summary that are not values. */
const derived = new RegExp(
  [
    /[\d.]+ (?:s|ms|µs)\b|event \d+/u, // Times.
    /key "?\w+/u,
    /\d+ (?:later reads|nodes|others)|read \d+ as|place \d+/u, // Counts and positions.
    /can have created version \d+/u, // A gap, which lies between the versions of the steps.
    /\[(?:[^,\]]+, ){7,}[^\]]*\]/u, // A long list.
    /, but (?:only|the updates|all additions|the additions|the longest|\d+ (?:of|was)).*/u, // Bounds.
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
);

function listNumbers(value: Json): string[] {
  if (typeof value === 'number') return [String(value)];
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap((each) => listNumbers(each ?? null))
    : [];
}

const outcomes = {
  ok: ', ok ',
  fail: ', reported as failed ',
  info: ', indeterminate',
  invoke: '',
};

function expectOperation(
  step: ExplainedStep,
  [invoke, complete]: readonly (HistoryEvent | undefined)[],
): void {
  if (
    invoke === undefined ||
    isFaultEvent(invoke) ||
    (complete !== undefined && isFaultEvent(complete))
  ) {
    throw new Error(`expected the events of an operation in the step ${JSON.stringify(step)}`);
  }
  expect([invoke.phase, complete?.process ?? invoke.process]).toEqual(['invoke', invoke.process]);
  expect(step.timeNs).toBe(step.when.startsWith('event') ? invoke.index : invoke.timeNs);
  expect(step.text).toMatch(new RegExp(`^(?:client|process) ${invoke.process}: `, 'u'));
  expect(step.text).toContain(outcomes[complete?.phase ?? 'info']);
  if (invoke.node !== undefined) expect(step.text).toContain(` on ${invoke.node}`);
  const own = new Set(
    [invoke, complete].flatMap((event) => [
      ...listNumbers(event?.value ?? null),
      String(event?.key),
      String(event?.process),
    ]),
  );
  // A model may describe a value by its size, or a record by its field names.
  const stated =
    step.label
      .replaceAll(/… \d+ more|\d+ (?:more|elements)|\d+:|^T\d+|"[^"]*"?/gu, '')
      .match(numbers) ?? [];
  expect(
    stated.filter((each) => !own.has(each)),
    step.text,
  ).toEqual([]);
}

function expectFault(step: ExplainedStep, events: readonly (HistoryEvent | undefined)[]): void {
  const own = events.filter((event) => event !== undefined && isFaultEvent(event));
  const [begin] = own;
  if (begin === undefined)
    throw new Error(`expected the events of a fault in the step ${step.text}`);
  expect(own.map(({ faultId }) => faultId)).toEqual(events.map(() => begin.faultId));
  expect(step.timeNs).toBe(begin.timeNs);
  expect(step.text).toContain(describeFault(begin));
  const heal = own.find(({ phase }) => phase === 'heal');
  if (heal !== undefined) expect(step.text).toContain(`ed at ${formatSeconds(heal.timeNs)}`);
}
