import type { Worker } from 'node:worker_threads';

const checksPerBudget = 24;
/** Bounds the wait for a thread that is blocked in a system call, and so is neither busy nor idle. */
const maxSlowdown = 20;

/**
 * Calls `onSpent` once a thread has computed or idled for the budget. The time in which it waits for a core
 * does not count, so a result does not depend on the load of the machine. Returns a function that cancels it.
 */
export function watchTimeBudget(worker: Worker, budgetMs: number, onSpent: () => void): () => void {
  let firstMs: number | undefined;
  let checks = 0;
  let isCanceled = false;
  const cancel = (): void => {
    isCanceled = true;
    clearInterval(timer);
  };
  const isSpent = async (): Promise<boolean> => {
    if (++checks > maxSlowdown * checksPerBudget) return true;
    const usedMs = await measureUsedMs(worker);
    firstMs ??= usedMs;
    return usedMs - firstMs >= budgetMs;
  };
  const check = async (): Promise<void> => {
    // A thread cannot be measured while it starts or exits.
    if (!(await isSpent().catch(() => false)) || isCanceled) return;
    cancel();
    onSpent();
  };
  const timer = setInterval(() => void check(), budgetMs / checksPerBudget);
  return cancel;
}

async function measureUsedMs(worker: Worker): Promise<number> {
  const { idle, active } = worker.performance.eventLoopUtilization();
  // Node.js has it since 24.6.
  const usage = await (worker as Partial<Worker>).cpuUsage?.();
  return idle + (usage === undefined ? active : (usage.user + usage.system) / 1000);
}
