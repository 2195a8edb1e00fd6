import { availableParallelism } from 'node:os';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../../core/entry-point.ts';
import type {
  LoadJob,
  NodeAddresses,
  ThreadCommand,
  ThreadReport,
  ThreadJob,
  ThreadSummary,
} from './job.ts';
import { journalFileName } from '../../../results/op-log/codes.ts';
import type { Columns } from '../../../results/op-log/columns.ts';
import { decodeJournals } from '../../../results/op-log/decoder.ts';
import { createKeyCounters } from './keys/inserted-keys.ts';

/** The worker threads that generate load. They are reused between rounds to stay warm. */
export interface LoadGenerator extends AsyncDisposable {
  /** Connects the clients and preloads the keys. All times are relative to `epochNs`. */
  prepare(job: LoadJob, epochNs: bigint): Promise<void>;
  /** Generates load, and resolves when the last operation has completed. */
  go(fromNs: number, untilNs: number): Promise<LoadOutput>;
  /** Updates the addresses of the nodes. */
  moveTo(nodes: readonly NodeAddresses[]): void;
  /**
   * Stops the round early. `prepare` or `go` resolves once the in-flight operations have completed.
   */
  stop(): void;
  /** Replaces the threads, so that a failed round cannot affect the next one. */
  renew(): Promise<void>;
  /** Operation counts of the current round. */
  readonly tally: { readonly ok: number; readonly errors: number };
}

/** The raw output of a round. */
export interface LoadOutput {
  readonly threads: readonly ThreadSummary[];
  readonly columns: Columns;
}

/**
 * Returns the default number of load generator threads: a quarter of the cores, from 1 to 8,
 * because the system under test often runs on the same machine.
 */
export function defaultThreadCount(): number {
  return Math.max(1, Math.min(8, Math.floor(availableParallelism() / 4)));
}

/** Creates a load generator with `count` worker threads. */
export function createLoadGenerator(count: number): LoadGenerator {
  const threads = Array.from({ length: count }, () => startLoadThread());
  let current: LoadJob | null = null;
  const broadcast = (order: ThreadCommand): void => {
    for (const { send } of threads) send(order);
  };
  /** Waits for a report from every thread. The first failure stops the round in all threads. */
  const waitForAll = async <Kind extends ThreadReport['kind']>(
    kind: Kind,
  ): Promise<(ThreadReport & { readonly kind: Kind })[]> => {
    const awaited = threads.map(({ waitForReport }) => waitForReport(kind));
    try {
      return await Promise.all(awaited);
    } catch (error) {
      broadcast({ kind: 'stop' });
      throw error;
    }
  };
  return {
    async prepare(job, epochNs) {
      current = job;
      const keyCounters = createKeyCounters(job.keys.count, count);
      const own = { ...job, threads: count, epochNs, keyCounters };
      for (const [thread, { send, tally }] of threads.entries()) {
        Object.assign(tally, { ok: 0, errors: 0 });
        send({ kind: 'prepare', job: { ...own, thread } satisfies ThreadJob });
      }
      await waitForAll('prepared');
    },
    async go(fromNs, untilNs) {
      broadcast({ kind: 'go', fromNs, untilNs });
      const threads = (await waitForAll('done')).map(({ summary }) => summary);
      return { threads, columns: decodeJournals(await readJournals(current, threads)) };
    },
    moveTo: (nodes) => broadcast({ kind: 'addresses', nodes }),
    stop: () => broadcast({ kind: 'stop' }),
    async renew() {
      const replaced = threads.splice(0, count, ...threads.map(() => startLoadThread()));
      await Promise.all(replaced.map(({ end }) => end()));
    },
    get tally() {
      const sum = { ok: 0, errors: 0 };
      for (const { tally } of threads) {
        sum.ok += tally.ok;
        sum.errors += tally.errors;
      }
      return sum;
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(threads.map(({ end }) => end()));
    },
  };
}

async function readJournals(
  job: LoadJob | null,
  threads: readonly ThreadSummary[],
): Promise<Uint8Array[]> {
  const directory = job?.journalDir ?? null;
  if (directory !== null) {
    return Promise.all(
      threads.map((_, thread) => readFile(join(directory, journalFileName(thread)))),
    );
  }
  return threads.map(({ journal }) => Buffer.concat(journal ?? []));
}

interface LoadThread {
  readonly send: (order: ThreadCommand) => void;
  /** Waits for the next report of this kind. Rejects if the thread fails or exits. */
  readonly waitForReport: <Kind extends ThreadReport['kind']>(
    kind: Kind,
  ) => Promise<ThreadReport & { readonly kind: Kind }>;
  readonly tally: { ok: number; errors: number };
  readonly end: () => Promise<void>;
}

function startLoadThread(): LoadThread {
  const worker = new Worker(threadUrl('commands/bench/load/thread/main.ts'));
  const tally = { ok: 0, errors: 0 };
  let broken: Error | null = null;
  let awaiting: {
    kind: string;
    resolve(report: ThreadReport): void;
    reject(error: Error): void;
  } | null = null;
  const fail = (error: Error): void => {
    broken = error;
    awaiting?.reject(error);
    awaiting = null;
  };
  worker.on('message', (report: ThreadReport) => {
    if (report.kind === 'progress') Object.assign(tally, { ok: report.ok, errors: report.errors });
    else if (report.kind === 'failed') fail(new Error(report.message));
    else if (awaiting?.kind === report.kind) {
      awaiting.resolve(report);
      awaiting = null;
    }
  });
  worker.on('error', fail);
  worker.on('exit', (code) =>
    fail(new Error(`a load generator thread exited unexpectedly with code ${code}`)),
  );
  return {
    tally,
    send(order) {
      if (order.kind === 'prepare') broken = null;
      worker.postMessage(order);
    },
    waitForReport: (kind) =>
      new Promise((resolve, reject) => {
        if (broken === null)
          awaiting = { kind, resolve: resolve as (report: ThreadReport) => void, reject };
        else reject(broken);
      }),
    async end() {
      worker.removeAllListeners('exit');
      await worker.terminate();
    },
  };
}
