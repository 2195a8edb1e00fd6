// Keeps faults away from a cluster that has stopped serving by itself.
//
// A fault would only obscure such a bug: a restart may cure it, and otherwise the fault gets the
// blame. So the first fault waits while the cluster is at a standstill. If the cluster serves again,
// the run goes on as planned.
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import type { Clients } from '../phases/connect-clients.ts';
import type { Start } from '../phases/start-check.ts';
import type { RunContext } from '../run-context.ts';
import {
  ServiceTracker,
  type Standstill,
  getStandstillLimitMs,
  minWholeShare,
} from './service-tracker.ts';

/** With a shorter time, faults would wait for ordinary slow requests, and miss those in flight. */
const holdAfterNs = 300e6;
const pollIntervalMs = 250;
/** The logs are sampled this often at first, and later after a quarter of the time so far. */
const minSampleIntervalNs = 1e9;

export type WatchContext = RunContext & Pick<Clients, 'earlyLogs'> & { readonly start: Start };

export class StandstillWatch {
  /** The standstill at which `run` has ended the main phase, if it has. */
  endedAt: Standstill | undefined;
  readonly #context: WatchContext;
  readonly #tracker: ServiceTracker;
  #seenEvents = 0;
  #hasNodeExited = false;

  constructor(context: WatchContext) {
    const { test, workers, start } = context;
    this.#context = context;
    this.#tracker = new ServiceTracker({
      nodes: workers.nodes,
      served: start.baselineSuccesses.map(({ op, node }) => ({ op: op.op, node })),
      // The final checks of a protocol ask each of its nodes.
      watchesNodes: getNodeKind(test.plan) !== 'protocol',
      setup: test.workload.setup ?? [],
      timeoutMs: test.plan.timeoutMs,
    });
  }

  /** Returns the current standstill. There is none once a fault has begun or a node has exited. */
  find(): Standstill | undefined {
    const { recorder } = this.#context;
    if (this.#isOver()) return undefined;
    const events = recorder.since(this.#seenEvents);
    this.#seenEvents += events.length;
    for (const event of events) this.#tracker.add(event);
    const nowNs = recorder.nowNs();
    const all = this.#tracker.list(nowNs).filter(({ sinceNs }) => nowNs - sinceNs >= holdAfterNs);
    const oldestNs = Math.min(...all.map(({ sinceNs }) => sinceNs));
    // If the whole cluster hangs, one of its nodes was the first to do so.
    return all.find(({ sinceNs }) => nowNs - sinceNs >= minWholeShare * (nowNs - oldestNs));
  }

  /**
   * Samples the logs until the first fault. On real nodes, it also calls `endPhase` if a standstill
   * lasts. Waiting in the simulator is cheap, and the end of the main phase comes soon enough there.
   */
  async run(signal: AbortSignal, endPhase: () => void): Promise<void> {
    const { test, cluster, recorder, earlyLogs } = this.#context;
    const kind = getNodeKind(test.plan);
    if (kind === 'protocol') return;
    let sampleNs = minSampleIntervalNs;
    for (;;) {
      await test.clock.sleep(pollIntervalMs, signal);
      const found = this.find();
      if (signal.aborted || this.#isOver()) return;
      const nowNs = recorder.nowNs();
      if (found === undefined) {
        // The bundled systems are measured most often, and reading their logs would disturb that.
        if (nowNs < sampleNs || !test.system.traits.needsBaseline) continue;
        await earlyLogs.take();
        sampleNs = nowNs + Math.max(minSampleIntervalNs, nowNs / 4);
        continue;
      }
      // An exit is a finding of its own, and the recovery check restarts the node.
      for (const node of cluster.nodes) this.#hasNodeExited ||= !(await node.isRunning());
      const isLasting = nowNs - found.sinceNs >= getStandstillLimitMs(test) * 1e6;
      if (kind !== 'real' || !isLasting || this.#isOver()) continue;
      this.endedAt = found;
      endPhase();
      return;
    }
  }

  #isOver(): boolean {
    return this.#tracker.hasFaultBegun || this.#hasNodeExited;
  }
}
