import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sampleNormal } from '../../testing/normal.ts';
import { type SampleOptions, sampleBench } from '../../testing/sample-bench.ts';
import type { HistoryEvent } from '../../../../../core/history/event.ts';
import { historyOf } from '../../../../../core/history/history.ts';
import { rngOf } from '../../../../../core/math/rng.ts';
import { computePeriods } from '../../../../../runner/verdict/periods.ts';
import { computeRunStats } from '../../../../../runner/verdict/stats.ts';
import { calmPlan } from '../../../../../runner/testing/finished-run.ts';

/** Saves a sample benchmark in the results directory and returns its name. */
export function saveBench(store: string, name: string, options: SampleOptions): string {
  mkdirSync(join(store, name, '1'), { recursive: true });
  writeFileSync(join(store, name, '1/bench.json'), JSON.stringify(sampleBench(options)));
  return name;
}

export interface SavedRunOptions {
  readonly seed: number;
  readonly meanMs?: number;
  readonly system?: string;
  readonly nodes?: number;
  /** Every n-th operation times out. */
  readonly timeoutEvery?: number;
  /** Adds a fault at 4 s, and holds the clients for this long from 6 s on. */
  readonly heldMs?: number;
}

/** Saves a 12-second sample run of four closed-loop clients and returns its name. */
export function saveRun(
  store: string,
  name: string,
  {
    seed,
    meanMs = 10,
    system = 'raft',
    nodes = 3,
    timeoutEvery = Infinity,
    heldMs,
  }: SavedRunOptions,
): string {
  const rng = rngOf(seed, name);
  const events: HistoryEvent[] = [];
  const hold = { fromMs: 6000, toMs: 6000 + (heldMs ?? 0) };
  for (let process = 0; process < 4; process++) {
    for (let atMs = 0; atMs < 12_000;) {
      if (atMs >= hold.fromMs) atMs = Math.max(atMs, hold.toMs);
      const latencyMs = meanMs * Math.exp(0.3 * sampleNormal(rng));
      const op = { process, op: 'write', key: 1, value: 1 } as const;
      events.push({ ...op, index: 0, timeNs: atMs * 1e6, phase: 'invoke' });
      atMs += latencyMs;
      const end =
        events.length % (2 * timeoutEvery) === 1
          ? ({ phase: 'info', error: 'timeout' } as const)
          : ({ phase: 'ok' } as const);
      events.push({ ...op, index: 0, timeNs: atMs * 1e6 - 1, ...end });
    }
  }
  for (const phase of heldMs === undefined ? [] : (['begin', 'active'] as const)) {
    events.push({
      index: 0,
      timeNs: 4e9,
      process: 'nemesis',
      fault: 'ambush',
      faultId: 0,
      phase,
      value: {},
    });
  }
  const history = events
    .sort((one, other) => one.timeNs - other.timeNs)
    .map((event, index) => ({ ...event, index }));
  const load = { history: historyOf(history), mainEndNs: 12e9, unissued: 0, holds: [hold] };
  const stats = {
    ...computeRunStats(load.history, load.mainEndNs),
    ...(heldMs !== undefined && { periods: computePeriods(load, true) }),
  };
  const directory = join(store, name);
  mkdirSync(directory, { recursive: true });
  const plan = { ...calmPlan, system, nodes, seed, timeoutMs: 2000 };
  const test = { schema: 2, name: 'register-raft', startedAt: '2026-01-31T12:00:00.000Z' };
  const lines = history.map((event) => `${JSON.stringify(event)}\n`).join('');
  writeFileSync(join(directory, 'history.jsonl'), lines);
  writeFileSync(
    join(directory, 'test.json'),
    JSON.stringify({ ...test, command: 'dtest run', plan, facts: {} }),
  );
  const results = {
    valid: 'valid',
    reason: 'all is well',
    verdict: { checker: 'run', valid: 'valid', summary: 'all is well' },
    faults: [],
    stats,
    thresholds: [],
  };
  writeFileSync(
    join(directory, 'results.json'),
    JSON.stringify({ schema: 2, ...results, exitCode: 0 }),
  );
  return name;
}
