import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownerFile } from '../../../../commands/shared/directory-owner.ts';
import { ownerMark } from '../../../../worlds/shared/owner.ts';
import type { Bench } from '../../../../core/run/bench.ts';
import type { HistoryEvent } from '../../../../core/history/event.ts';
import { calmPlan } from '../../../../runner/testing/finished-run.ts';
import { exitCodes } from '../../../../core/verdict/exit-codes.ts';

/** A temporary results directory for tests. Disposing it removes it. */
export interface SampleStore extends Disposable {
  setOwner(id: string, state: 'running' | 'killed'): void;
  readonly path: string;
  /** Creates a run and returns its `name/timestamp`. */
  run(options?: SampleRun): string;
  /** Gives a run in progress its results, and ends its owner. */
  finish(id: string, options: SampleRun): void;
  bench(bench: Bench): string;
  /** Writes text as it is, and any other value as JSON. */
  file(path: string, content: unknown): void;
  link(path: string, to: string): void;
  remove(path: string): void;
}

export interface SampleRun {
  readonly system?: string;
  readonly workload?: string;
  readonly valid?: 'valid' | 'invalid' | 'unknown';
  readonly reason?: string;
  readonly throughput?: number;
  /** A higher number gives a later start time. */
  readonly number?: number;
  /** If false, the run has no results, like one that is in progress or died. */
  readonly finished?: boolean;
  readonly events?: readonly HistoryEvent[];
}

/** Creates a temporary results directory to which a test can add sample results. */
export function sampleStore(): SampleStore {
  const path = mkdtempSync(join(tmpdir(), 'dtest-serve-'));
  const file = (name: string, content: unknown): void => {
    mkdirSync(join(path, name, '..'), { recursive: true });
    writeFileSync(
      join(path, name),
      typeof content === 'string' ? content : JSON.stringify(content),
    );
  };
  const setOwner: SampleStore['setOwner'] = (id, state) => {
    // No process has the ID 0.
    const mark = state === 'running' ? ownerMark() : ownerMark().replace(/:\d+:/u, ':0:');
    file(`${id}/${ownerFile}`, mark);
  };
  let runs = 0;
  return {
    path,
    file,
    setOwner,
    run(options = {}) {
      const { system = 'raft', workload = 'register', number = runs++ } = options;
      const startedAt = new Date(Date.UTC(2026, 0, 1) + number * 3_600_000).toISOString();
      const id = `${workload}-${system}/${startedAt.replaceAll(':', '-').replace('Z', '')}`;
      const plan = { ...calmPlan, workload, system };
      const command = `dtest run ${workload} --system ${system} --seed ${number}`;
      file(`${id}/test.json`, {
        schema: 2,
        name: `${workload}-${system}`,
        startedAt,
        command,
        plan,
        facts: {},
      });
      file(`${id}/history.jsonl`, linesOf(options.events ?? []));
      if (options.finished !== false) file(`${id}/results.json`, resultsOf(options));
      else setOwner(id, 'running');
      return id;
    },
    finish(id, options) {
      file(`${id}/results.json`, resultsOf(options));
      rmSync(join(path, id, ownerFile), { force: true });
    },
    bench(bench) {
      const id = `${bench.name}/2026-01-31T12-00-00.000`;
      file(`${id}/bench.json`, bench);
      return id;
    },
    link: (name, to) => symlinkSync(to, join(path, name)),
    remove: (name) => rmSync(join(path, name), { force: true }),
    [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }),
  };
}

function linesOf(events: readonly HistoryEvent[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

function resultsOf({
  valid = 'valid',
  reason = 'all is well',
  throughput = 1000,
}: SampleRun): string {
  const latencyMs = { p50: 2, p90: 5, p99: 9, p999: 12, max: 20, mean: 3 };
  const counts = { ok: 30_000, fail: 10, info: 2 };
  const stats = {
    durationMs: 30_000,
    counts,
    unissued: 0,
    throughput,
    latencyMs,
    byOp: { read: { ...counts, latencyMs } },
  };
  const verdict = { checker: 'linearizable', valid, summary: reason };
  return JSON.stringify({
    schema: 2,
    valid,
    reason,
    verdict,
    faults: [],
    stats,
    thresholds: [],
    exitCode: exitCodes[valid],
  });
}

/** Generates register writes of one client, one event per millisecond. */
export function sampleEvents(count: number): readonly HistoryEvent[] {
  return Array.from({ length: count }, (_, at): HistoryEvent => {
    const index = { index: at, timeNs: at * 1e6, process: 0, op: 'write', key: 1 };
    return { ...index, phase: at % 2 === 0 ? 'invoke' : 'ok', value: Math.floor(at / 2) };
  });
}
