// Properties of the one list of findings, on generated runs in which several things have gone wrong.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { linearizable } from '../../../checkers/linearizability/index.ts';
import { createModel } from '../../../checkers/models/index.ts';
import type { OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Results } from '../../../core/run/run.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import { listBugsAndDoubts, toShownBug } from '../../../diagnosis/bugs/run-bugs.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { Execution } from '../../../runner/execution.ts';
import { judge } from '../../../runner/findings/judge.ts';
import { calmPlan, emptyExecution, nemeses } from '../../../runner/testing/finished-run.ts';
import { runConditions } from '../../../runner/verdict/conditions.ts';
import { observeExits } from '../../../runner/verdict/crashes.ts';
import { evaluateRun } from '../../../runner/verdict/evaluate.ts';
import { createDigest } from '../../campaign/digest.ts';
import { readResults } from '../readers/read-results.ts';

const root = createSuiteDirectory();
const checker = linearizable(createModel('register'));
/** There are few, so that violations often have the same time. */
const second = fc.integer({ min: 2, max: 5 });
const node = fc.constantFrom('n1', 'n2');
const sometimes = <Value>(value: fc.Arbitrary<Value>) =>
  fc.option(value, { nil: undefined, freq: 2 });

const mishaps = fc.record({
  staleRead: sometimes(second),
  invariant: sometimes(second),
  crashes: fc.array(fc.record({ node, second, message: fc.constantFrom('no log', 'no vote') }), {
    maxLength: 2,
  }),
  lines: fc.subarray(['WARNING: DATA RACE', 'the ledger is off']),
  outage: sometimes(fc.constantFrom('outlasted' as const, 'inconclusive' as const)),
  outside: fc.subarray(['wipe']),
});
type Mishaps = typeof mishaps extends fc.Arbitrary<infer Value> ? Value : never;

function createExecution({ staleRead, invariant, crashes, outage, outside }: Mishaps): Execution {
  const calls = [
    { op: 'write', value: 1, atS: 1 },
    { op: 'read', value: staleRead === undefined ? 1 : null, atS: staleRead ?? 2 },
  ];
  const events = calls.flatMap(({ op, value, atS }, at): OpEvent[] => {
    const call = { process: 0, op, key: 0, value, node: 'n1' };
    return [
      { ...call, index: 2 * at, timeNs: atS * 1e9 - 1e6, phase: 'invoke' },
      { ...call, index: 2 * at + 1, timeNs: atS * 1e9, phase: 'ok' },
    ];
  });
  const exits = crashes.flatMap((each) => {
    const exit = { code: 2, signal: null, log: `panic: ${each.message}` };
    return observeExits({
      node: each.node,
      startNs: 0,
      respondedNs: 0,
      endNs: each.second * 1e9,
      exit,
    });
  });
  const seen = { kind: 'outage', form: 'after-healing', scope: 'cluster' } as const;
  const signature = signatures.clusterNotRecovered;
  return {
    ...emptyExecution,
    history: historyOf(events),
    outside,
    crashes: exits.map((crash) => ({ ...crash, judgment: judge(crash.seen) })),
    invariantViolations:
      invariant === undefined
        ? []
        : [{ invariant: 'one log', timeNs: invariant * 1e9, summary: 'two logs' }],
    outages:
      outage === undefined
        ? []
        : [{ seen: { ...seen, wait: outage }, signature, summary: 'nothing served' }],
  };
}

function evaluate(given: Mishaps, conditions = runConditions): Promise<Results> {
  const plan = { ...calmPlan, logViolations: ['ledger is off'] };
  const logs = [{ node: 'n1', lines: ['started', ...given.lines] }];
  return evaluateRun(plan, createExecution(given), checker, { nemeses, logs, conditions });
}

it('the order of the checks changes neither the headline of a failed run nor its bugs', async () => {
  const shuffled = fc.shuffledSubarray([...runConditions], { minLength: runConditions.length });
  await fc.assert(
    fc.property(mishaps, shuffled, async (given, conditions) => {
      const [usual, other] = [await evaluate(given), await evaluate(given, conditions)];
      expect(other.exitCode).toBe(usual.exitCode);
      if (usual.valid !== 'invalid') return;
      expect([other.reason, other.causes]).toEqual([usual.reason, usual.causes]);
    }),
  );
});

const sentenceFields = new Set([
  'summary',
  'reason',
  'headline',
  'words',
  'remedy',
  'proof',
  'note',
]);

/** Replaces every sentence with one that has nothing of it, and that no other has. */
function reword<Data>(data: Data): Data {
  let count = 0;
  const text = JSON.stringify(data, (name, value: unknown) =>
    sentenceFields.has(name) && typeof value === 'string'
      ? `reworded ${'x'.repeat(++count)}`
      : value,
  );
  return JSON.parse(text) as Data;
}

it('rewording every message changes no identity, no group and no order', async () => {
  await fc.assert(
    fc.property(mishaps, async (given) => {
      const { history } = createExecution(given);
      const { causes: _, findings = [], ...judged } = await evaluate(given);
      const describe = (checked: Results & { findings: typeof findings }) => {
        const results = { ...checked, ...diagnose({ history, results: checked }) } as Results;
        const { outcome, kind, gap, otherFindings } = createDigest(
          { results, history, virtualNs: 0, events: 0 },
          null,
        );
        return {
          bugs: listBugsAndDoubts(results).map(toShownBug),
          order: results.findings?.map(({ signature }) => signature),
          groups: [outcome, kind, gap, otherFindings?.map((each) => [each.status, each.kind])],
        };
      };
      expect(describe(reword({ ...judged, findings }))).toEqual(describe({ ...judged, findings }));
    }),
  );
});

it('the findings are the same after a change of thread, and after saving', async () => {
  const directory = mkdtempSync(join(root, 'run-'));
  await fc.assert(
    fc.property(mishaps, async (given) => {
      const results = await evaluate(given);
      expect(structuredClone(results.findings)).toEqual(results.findings);
      writeFileSync(join(directory, 'results.json'), JSON.stringify({ schema: 3, ...results }));
      const { findings = [] } = (await readResults(directory))!;
      expect(findings).toMatchObject(
        JSON.parse(JSON.stringify(results.findings ?? [])) as object[],
      );
    }),
  );
});

it('the earliest bug has the headline, with the caveat on assumptions', async () => {
  const crashes = [
    { node: 'n1', second: 5, message: 'no log' },
    { node: 'n2', second: 2, message: 'no vote' },
  ];
  const given = {
    staleRead: undefined,
    invariant: 4,
    crashes,
    lines: [],
    outage: undefined,
    outside: ['wipe'],
  };
  const { reason, verdict } = await evaluate(given as Mishaps);
  expect(reason).toMatch(/^outside assumptions \(wipe\): node crash: n2 exited .* no vote/);
  expect(verdict.parts?.[0]?.checker).toBe('invariants');
});
