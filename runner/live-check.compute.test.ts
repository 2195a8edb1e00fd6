// @module-tag gate
import { describe, expect, it } from 'vitest';
import { getBundledParts } from '../plan/registry/parts.ts';
import { simulate } from '../commands/shared/evaluate/simulate.ts';
import { planCommand } from '../commands/testing/plans.ts';
import { historyOf } from '../core/history/history.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { startLiveCheck } from './early-stop.ts';
import { type Script, createStore, runScript } from './testing/scripted-cluster.ts';

const invalid: Verdict = { checker: 'no-seven', valid: 'invalid', summary: 'there was a 7' };

/** Rejects the value 7, and counts the events that it received. */
function noSeven(): Checker & { readonly seen: () => number } {
  let seen = 0;
  return {
    name: 'no-seven',
    summary: 'nobody says 7',
    seen: () => seen,
    check: () => ({ ...invalid, valid: 'unknown' }),
    stream: () => ({
      next: (event) => {
        seen++;
        return event.value === 7 ? invalid : null;
      },
      end: () => ({ ...invalid, valid: 'valid' }),
    }),
  };
}

function event(value: number): OpEvent {
  return { index: value, timeNs: value, process: 0, phase: 'invoke', op: 'write', value };
}

describe('a live check', () => {
  it('reports the first violation, and then stops checking', () => {
    const checker = noSeven();
    const results = [5, 6, 7, 8, 7].map(event).map(startLiveCheck(checker));
    expect(results).toEqual([false, false, true, true, true]);
    expect(checker.seen()).toBe(3);
  });
});

/** Acknowledges and drops the writes of one second. */
function dropWrites(second = 3): Script {
  const store = createStore();
  return {
    storesData: true,
    latencyMs: () => 100,
    respond: (node, op, scene) =>
      op.op === 'write' && Math.floor(scene.nowMs / 1000) === second
        ? { phase: 'ok', value: op.value }
        : store.respond(node, op, scene),
  };
}

function withChecker(checker: Checker): Script {
  const { workload } = getBundledParts('rw', 'raft');
  return { ...dropWrites(), workload: { ...workload, checker: () => checker } };
}

describe('a run with a violation', () => {
  it('ends soon after it, heals and reads back', async () => {
    const { valid, execution, operations, faultEvents } = await runScript(dropWrites(18));
    expect(valid).toBe('invalid');
    expect(execution.mainEndNs).toBeLessThan(22e9);
    expect(faultEvents.at(-1)?.phase).toBe('end');
    const later = operations.filter(({ timeNs }) => timeNs > execution.mainEndNs);
    expect(new Set(later.map(({ stage, op }) => `${stage} ${op}`))).toEqual(
      new Set(['recovery read']),
    );
  });

  it.each([{ fullRun: true }, { time: '30s' }, { ops: 5000 }, { threshold: ['p99<1s'] }])(
    'continues with %o',
    async (options) => {
      const { valid, execution } = await runScript(dropWrites(), options);
      expect(valid).toBe('invalid');
      expect(execution.mainEndNs).toBeGreaterThanOrEqual(30e9);
    },
  );

  it('records a second of operations for its replay, even if it fails at once', async () => {
    const checker: Checker = { ...noSeven(), isIrrevocable: () => true, check: () => invalid };
    const { execution } = await runScript(withChecker(checker));
    expect(execution.mainEndNs).toBeGreaterThanOrEqual(1e9);
    expect(execution.mainEndNs).toBeLessThan(1.5e9);
  });

  it('ends with --fail-fast although its stream has no result yet', async () => {
    const checker: Checker = {
      ...noSeven(),
      isIrrevocable: () => true,
      check: () => invalid,
      stream: () => ({ next: () => null, end: () => invalid }),
    };
    const { operations } = await runScript(withChecker(checker), { failFast: true });
    expect(operations.at(-1)?.timeNs).toBeLessThan(1e9);
  });

  it('is not valid if it ended early and the final check finds nothing', async () => {
    const script = withChecker({
      ...noSeven(),
      isIrrevocable: () => true,
      check: (_, context) => ({ ...invalid, valid: context?.isPrefix ? 'invalid' : 'valid' }),
    });
    const { valid, reason } = await runScript(script, { nemesis: 'none' });
    expect(valid).toBe('unknown');
    expect(reason).toContain('--full-run');
  });

  it('continues, and rejects --fail-fast, if its checker needs the whole history', async () => {
    const script = withChecker({ name: 'whole', summary: '', check: () => invalid });
    expect((await runScript(script)).execution.cutShort).toBeNull();
    await expect(runScript(script, { failFast: true })).rejects.toThrow('leave out --fail-fast');
  });
});

it.each([
  'register',
  'register --reads local --stale-reads allow',
  'counter --reads local --stale-reads allow',
  'set',
  'set --reads local --stale-reads allow',
  'bank',
  'lock',
  'monotonic',
  'txn-list-append',
  'txn-rw-register',
  'long-fork',
  'unique-ids',
])('no prefix of a valid history of %s has an irrevocable violation', async (command) => {
  const plan = planCommand(`${command} --fail-fast --nodes 3 --time 2s --ops 120 --seed 1`);
  const { execution } = await simulate(plan);
  expect(execution.cutShort).toBeNull();
  const checker = getBundledParts(plan.workload, 'raft').workload.checker(plan);
  const events = [...execution.history.events()];
  for (let length = 0; length < Math.min(events.length, 240); length += 3) {
    const verdict = await checker.check(historyOf(events.slice(0, length)));
    expect(verdict.valid === 'invalid' && checker.isIrrevocable?.(verdict)).toBe(false);
  }
});

it.each([
  [3000, 'stale read'],
  [Infinity, 'lost write'],
])('a write that all nodes show after %d ms is read again, and named a %s', async (lagMs, name) => {
  const writes: { key: unknown; value: OpEvent['value']; atMs: number }[] = [];
  const respond: Script['respond'] = (_, { op, key, value }, { nowMs }) => {
    if (op === 'write') writes.push({ key, value, atMs: nowMs + (nowMs < 2000 ? 0 : lagMs) });
    const visible = writes.findLast((each) => each.key === key && each.atMs <= nowMs);
    return { phase: 'ok', value: op === 'write' ? value : (visible?.value ?? null) };
  };
  const { reason } = await runScript({ respond }, { nemesis: 'none', rate: 10 });
  expect(reason).toMatch(new RegExp(`^not linearizable: key \\d+: ${name}`, 'u'));
});
