import { type Key, isFaultEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import { createLegacyFinalGenerator } from '../../workloads/legacy/final-generator.ts';
import type { OpSource } from '../clients/op-source.ts';
import type { Recorder } from '../recorder.ts';
import { type RunContext, createPhaseSource, exhaustSource } from '../run-context.ts';

const deadlineMs = 30_000;
const retryIntervalMs = 1000;

/**
 * Runs the final reads of simulated runs and campaigns that were saved without a recovery check.
 * They must reproduce event for event, so this behavior must never change. Resolves with the keys
 * that no node returned.
 */
export async function runLegacyFinalReads(
  context: RunContext,
  isRecovered: boolean,
): Promise<readonly Key[]> {
  const { test, recorder, stopConditions } = context;
  const { clock, workload } = test;
  const sinceNs = recorder.nowNs();
  const before = { ...recorder.counts };
  await readUntilResponse(context, isRecovered);
  const { fail, info } = recorder.counts;
  if (!isRecovered || fail + info === before.fail + before.info) return [];

  // Continues for as long as the number of unread keys decreases.
  let fewest = Infinity;
  let endNs = 0;
  while (!stopConditions.violated()) {
    const keys = listUnreadKeys(recorder.history(), sinceNs, workload.reads);
    if (keys.length === 0) break;
    if (keys.length < fewest) {
      fewest = keys.length;
      endNs = clock.nowNs() + deadlineMs * 1e6;
    }
    if (recorder.counts.ok === before.ok || clock.nowNs() > endNs) return keys;
    await clock.sleep(retryIntervalMs);
    await switchNodes(context);
    await readUntilResponse(context, isRecovered);
  }
  return [];
}

async function readUntilResponse(context: RunContext, isRecovered: boolean): Promise<void> {
  const { test, recorder, stopConditions } = context;
  const { clock, plan, workload } = test;
  const before = { ...recorder.counts };
  const hasOnlyFailed = ({ ok, fail, info }: Recorder['counts']): boolean =>
    ok === before.ok && fail + info > before.fail + before.info;
  const createSource = (): OpSource => {
    const generator = createLegacyFinalGenerator(workload, plan, recorder.history());
    return createPhaseSource(context, 'final', generator);
  };
  let source = createSource();
  const endNs = clock.nowNs() + deadlineMs * 1e6;
  const finished = new AbortController();
  void clock.sleep(deadlineMs, finished.signal).then(() => source.stop());
  await exhaustSource(source, context);
  while (
    isRecovered &&
    hasOnlyFailed(recorder.counts) &&
    clock.nowNs() < endNs &&
    !stopConditions.violated()
  ) {
    await switchNodes(context);
    source = createSource();
    await exhaustSource(source, context);
  }
  finished.abort();
}

async function switchNodes({ workers }: RunContext): Promise<void> {
  await workers.extendTimeout();
  await workers.rotate();
}

/** Lists the keys with an acknowledged write whose reads since `sinceNs` all lack a result. */
function listUnreadKeys(
  history: History,
  sinceNs: number,
  reads: readonly string[] = ['read'],
): readonly Key[] {
  const written = new Set<Key>();
  const requested = new Set<Key>();
  const returned = new Set<Key>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.key === undefined) continue;
    const { op, key, phase, timeNs, reason } = event;
    if (!reads.includes(op)) {
      if (phase === 'ok') written.add(key);
    } else if (timeNs >= sinceNs) {
      if (phase === 'invoke') requested.add(key);
      if (phase === 'ok' || reason === 'mismatch') returned.add(key);
    }
  }
  return [...requested].filter((key) => written.has(key) && !returned.has(key));
}
