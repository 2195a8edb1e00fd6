import { expect, it } from 'vitest';
import { listFaultWindows } from '../faults/fault-windows.ts';
import { historyOf } from '../../core/history/history.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { nemeses } from '../testing/finished-run.ts';
import { checkExcerpts } from './analyze.ts';
import { parseAssertion } from './assertions.ts';
import { LogExcerpt } from './excerpt.ts';

const record = (fields: object = {}): string =>
  JSON.stringify({
    antithesis_assert: {
      assert_type: 'always',
      hit: true,
      must_hit: true,
      condition: false,
      message: 'sums agree',
      ...fields,
    },
  });

it.each([
  [
    record({ location: { file: 'bank.rs', begin_line: 7 } }),
    { message: 'sums agree', location: 'bank.rs:7' },
  ],
  [
    `app_1 | ${record({ assert_type: 'reachability', must_hit: false })}\r`,
    { message: 'sums agree' },
  ],
  [record({ condition: true }), 'passed'],
  [record({ hit: false }), 'passed'],
  [record({ assert_type: 'sometimes' }), 'passed'],
  [record({ assert_type: 'reachability', condition: true }), 'passed'],
  [record({ message: 'Go application under test compiled with CGO enabled' }), 'passed'],
  [record({ assert_type: 'eventually' }), 'unreadable'],
  [record().slice(0, 60), 'unreadable'],
  ['loading antithesis_assert', undefined],
])('reads %s', (line, expected) => {
  expect(parseAssertion(line)).toEqual(expected);
});

it.each(['1.250000', '-0.250000'])(
  'only an earlier error in the same process can explain an assertion, also in a long log (at %s s)',
  async (time) => {
    const lines = [
      '[dtest] started',
      record({ message: 'before' }),
      '[dtest] injected error: write failed with ENOSPC',
      record({ message: 'after' }),
      '[dtest] started',
      record({ message: 'restarted' }),
      ...Array.from({ length: 3000 }, () => 'serving'),
    ];
    const declarations = {
      plan: { world: 'sim', settings: {}, hasOpaqueNodes: true },
      system: { traits: createTraits() },
    } as const;
    const excerpt = new LogExcerpt(declarations, 5000);
    for (const line of lines) excerpt.add(`${time} | ${line}\n`);
    const fault = {
      index: 0,
      timeNs: 0,
      process: 'nemesis',
      fault: 'disk',
      faultId: 0,
      phase: 'active',
      value: { targets: ['n1'] },
    } as const;
    const options = {
      ...declarations,
      nemeses,
      windows: listFaultWindows(historyOf([fault])),
      crashes: [],
    };
    const { verdicts } = await checkExcerpts(new Map([['n1', excerpt.finish()]]), options);
    expect(verdicts[0]?.findings?.map(({ status }) => status)).toEqual([
      'violation',
      'doubt',
      'violation',
    ]);
  },
);
