import { drainBacklog } from './drain-backlog.ts';
import type { Recorder } from '../recorder.ts';
import { type RunContext, createPhaseSource, exhaustSource } from '../run-context.ts';

const deadlineMs = 30_000;

/**
 * Runs the workload's final generator, if it has one. With `retry` it starts over for as long as no
 * operation succeeds: the leader may have stepped down before the first request arrived.
 */
export async function runFinalOperations(context: RunContext, retry: boolean): Promise<void> {
  const { test, recorder, workers, stopConditions } = context;
  const { clock, plan, workload } = test;
  const before = { ...recorder.counts };
  const hasOnlyFailed = ({ ok, fail, info }: Recorder['counts']): boolean =>
    ok === before.ok && fail + info > before.fail + before.info;
  let endNs = clock.nowNs() + deadlineMs * 1e6;
  for (;;) {
    const generator = workload.finalGenerator?.(plan, recorder.history());
    if (generator === undefined) return;
    const source = createPhaseSource(context, 'final', generator);
    const cancel = clock.after((endNs - clock.nowNs()) / 1e6, () => source.stop());
    await exhaustSource(source, context, 'recovery').finally(cancel);
    if (!retry || !hasOnlyFailed(recorder.counts) || stopConditions.violated()) return;
    await workers.extendTimeout();
    await workers.rotate();
    endNs += await drainBacklog(context);
    if (clock.nowNs() >= endNs) return;
  }
}
