import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { SmokeProblem } from '../../core/workload/smoke-test.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Probe } from '../../core/workload/workload.ts';
import type { Workers } from '../clients/workers.ts';

const sharedAddressesAdvice =
  'If nodes identify each other by address, and `dtest doctor` finds no network namespaces, the proxies of the local world prevent that: follow its advice, or use an image and --world docker';

export const adviceOnDroppedWrites = `If that response rejects the write, declare it with \`fail\`; if a success looks the same, keep clients off that node with \`roles\`. ${sharedAddressesAdvice}`;
export const adviceOnSplit = `Check that every node gets the addresses in \`peers\`, and that \`setup\` joins the nodes if they need it. ${sharedAddressesAdvice}`;

/** One operation of the baseline, with its outcome. */
export interface Exchange {
  readonly node: NodeId;
  readonly op: Op;
  readonly outcome: Outcome;
}

/** Describes an operation whose client recorded no raw request. */
export function formatOperation({ op, key, value }: Op): string {
  const argument = value === null ? '' : ` ${JSON.stringify(value)}`;
  return `${op}${argument}${key === undefined ? '' : ` of key ${key}`}`;
}

/** An acknowledged write, and the last read of its key on each node. */
interface Written {
  readonly probe: Probe;
  readonly write: Exchange;
  readonly reads: Map<NodeId, Exchange>;
}

/** The reason why the baseline failed. */
export interface Problem extends SmokeProblem {
  readonly exchanges: readonly Exchange[];
}

/** Sends the operations of the baseline and interprets their outcomes. */
export class BaselineProbes {
  readonly written: Written[] = [];
  readonly #workers: Pick<Workers, 'nodes' | 'send'>;
  readonly #nextProbe: () => Probe;
  readonly #lastWrites = new Map<NodeId, Exchange>();
  readonly #absentReads: Exchange[] = [];

  constructor(workers: Pick<Workers, 'nodes' | 'send'>, nextProbe: () => Probe) {
    this.#workers = workers;
    this.#nextProbe = nextProbe;
  }

  /** Writes a new key through each node. Later writes also push earlier ones to lagging replicas. */
  async writeThroughEachNode(): Promise<Problem | undefined> {
    return this.#onEachNode(async (node) => {
      const probe = this.#nextProbe();
      const before = await this.#send(node, probe.read);
      this.#absentReads.push(before);
      if (isUnexpected(before, probe.before)) {
        return {
          what: `a key that was never written was read as ${formatResult(before)}`,
          exchanges: [before],
          advice:
            'Make the client return null for an absent key: select the value with `-> field`, or declare this response as `absent`',
        };
      }
      const write = await this.#send(node, probe.write);
      this.#lastWrites.set(node, write);
      if (write.outcome.phase === 'ok') this.written.push({ probe, write, reads: new Map() });
      return undefined;
    });
  }

  /** Reads every acknowledged write on the nodes that have not returned it yet. */
  async readBack(): Promise<Problem | undefined> {
    return this.#onEachNode(async (node) => {
      for (const written of this.written.toReversed()) {
        if (isVisibleOn(written, node)) continue;
        const { probe, write, reads } = written;
        const read = await this.#send(node, probe.read);
        reads.set(node, read);
        // A node that times out would cost that much for every key.
        if (read.outcome.phase !== 'ok' && read.outcome.reason === 'timeout') break;
        if (!isUnexpected(read, [...probe.before, probe.after])) continue;
        return {
          what: `a read returned ${formatResult(read)} instead of ${JSON.stringify(probe.after)}`,
          exchanges: [write, read],
          advice:
            'Check that the requests contain the key and the value, and that the read returns the value with its type. If the service has only one object, set `hasKeys: false`',
        };
      }
      return undefined;
    });
  }

  /** Returns what the cluster has failed to show within a deadline, or undefined if the baseline holds. */
  findProblem(deadlineMs: number): Problem | undefined {
    const [first] = this.written;
    if (first === undefined) {
      return {
        what: `no node acknowledged a write within ${deadlineMs / 1000} s`,
        exchanges: [...this.#lastWrites.values()],
        advice: 'Check that the cluster forms, and that the client sends the right request',
      };
    }
    const unclear = this.written.flatMap(({ reads }) => [...reads.values()]).find(isUnclear);
    if (
      unclear !== undefined &&
      this.written.every((each) => this.#listShowing(each).length === 0)
    ) {
      return {
        what: 'the response to a read of a written key was not understood',
        exchanges: [unclear],
        advice: 'Check the request of the read and the field that it selects',
      };
    }
    if (this.#listReaders().length === 0) {
      return {
        what: `no node answered a read of a written key within ${deadlineMs / 1000} s`,
        exchanges: [first.write, ...first.reads.values()],
        advice: 'Check the request of the read and the field that it selects',
      };
    }
    return this.#findVanishedWrite(deadlineMs) ?? this.#findSplit(deadlineMs);
  }

  /** Finds a system that ignores keys, on which the run would read the values of the baseline. */
  async findSharedKey(): Promise<Problem | undefined> {
    const { read: op } = this.#nextProbe();
    return this.#onEachNode(async (node) => {
      const read = await this.#send(node, op);
      const source = this.written.find(({ probe }) => hasResult(read, probe.after));
      return (
        source && {
          what: 'an update of one key was observed under another key',
          exchanges: [source.write, read],
          advice: 'Check that the requests contain the key',
        }
      );
    });
  }

  /** Checks that the client notices a rejection, such as a compare-and-set that does not match. */
  async tryRejection(): Promise<Problem | undefined> {
    for (const written of this.written) {
      const { probe, write } = written;
      const reader = this.#workers.nodes.find((node) => isVisibleOn(written, node));
      if (probe.rejected === undefined || reader === undefined) continue;
      const rejected = await this.#send(write.node, probe.rejected);
      if (rejected.outcome.phase !== 'ok') return undefined;
      const read = await this.#send(reader, probe.read);
      // If the operation took effect, the client is right and the run will report the violation.
      if (!hasResult(read, probe.after)) return undefined;
      return {
        what: `a ${probe.rejected.op} that does not match counted as a success, but changed nothing`,
        exchanges: [write, rejected, read],
        advice:
          'Declare that response as a failure with `fail`, or select its result with `-> field`',
      };
    }
    return undefined;
  }

  /** `isRouted`: the client chose the nodes, so the verdict names none. */
  summarize(isRouted: boolean): Verdict {
    const writers = this.#workers.nodes.filter((node) => this.#listWritesOf(node).length > 0);
    const readers = this.#listReaders();
    // Such a service can be tested, but a stale read of an absent key goes unnoticed.
    const unclear = this.#absentReads.some(({ outcome }) => outcome.phase === 'ok')
      ? undefined
      : this.#absentReads.find(isUnclear);
    const note =
      unclear === undefined
        ? ''
        : `; reads of absent keys are not understood and not checked (${formatResult(unclear)})`;
    const shown = isRouted
      ? 'writes were read back, on nodes that the client chose'
      : `writes through ${writers.join(', ')} were read back on ${readers.join(', ')}`;
    return {
      checker: 'baseline',
      valid: 'valid',
      summary: `before any fault, ${shown}${note}`,
      details: isRouted ? { writers: [], readers: [] } : { writers, readers },
    };
  }

  /** Finds a node that acknowledges writes of which none can be read anywhere. */
  #findVanishedWrite(deadlineMs: number): Problem | undefined {
    for (const node of this.#workers.nodes) {
      const own = this.#listWritesOf(node);
      const [first] = own;
      if (first === undefined || own.some((each) => this.#listShowing(each).length > 0)) continue;
      return {
        what: `${node} acknowledged writes that no node returned within ${deadlineMs / 1000} s`,
        exchanges: [first.write, ...first.reads.values()],
        advice: adviceOnDroppedWrites,
      };
    }
    return undefined;
  }

  /** Finds a node that serves reads, but shares no write with the others. */
  #findSplit(deadlineMs: number): Problem | undefined {
    const groups = this.written.map((each) => [each.write.node, ...this.#listShowing(each)]);
    const connected = new Set(groups[0]);
    for (let size = 0; size < connected.size;) {
      size = connected.size;
      for (const group of groups.filter((nodes) => nodes.some((node) => connected.has(node)))) {
        for (const node of group) connected.add(node);
      }
    }
    const apart = this.#listReaders().filter((node) => !connected.has(node));
    if (apart.length === 0) return undefined;
    const { write, reads } = this.written[0] as Written;
    return {
      what: `the nodes do not form one cluster: ${apart.join(', ')} returned none of the writes through ${write.node} within ${deadlineMs / 1000} s`,
      exchanges: [write, ...apart.flatMap((node) => reads.get(node) ?? [])],
      advice: adviceOnSplit,
    };
  }

  #listWritesOf(node: NodeId): readonly Written[] {
    return this.written.filter(({ write }) => write.node === node);
  }

  #listShowing(written: Written): readonly NodeId[] {
    return this.#workers.nodes.filter((node) => isVisibleOn(written, node));
  }

  #listReaders(): readonly NodeId[] {
    return this.#workers.nodes.filter((node) =>
      this.written.some(({ reads }) => reads.get(node)?.outcome.phase === 'ok'),
    );
  }

  async #onEachNode(
    step: (node: NodeId) => Promise<Problem | undefined>,
  ): Promise<Problem | undefined> {
    const problems = await Promise.all(this.#workers.nodes.map(step));
    return problems.find((problem) => problem !== undefined);
  }

  async #send(node: NodeId, op: Op): Promise<Exchange> {
    const outcome = await this.#workers.send(this.#workers.nodes.indexOf(node), op);
    return { node, op, outcome };
  }
}

function hasResult({ outcome }: Exchange, expected: Json): boolean {
  return outcome.phase === 'ok' && sameData(outcome.value, expected);
}

function isUnclear({ outcome }: Exchange): boolean {
  return outcome.phase !== 'ok' && outcome.reason === 'unclear';
}

function isUnexpected(exchange: Exchange, expected: readonly Json[]): boolean {
  return exchange.outcome.phase === 'ok' && !expected.some((value) => hasResult(exchange, value));
}

function isVisibleOn({ probe, reads }: Written, node: NodeId): boolean {
  const read = reads.get(node);
  return read !== undefined && hasResult(read, probe.after);
}

function formatResult({ outcome }: Exchange): string {
  return outcome.phase === 'ok' ? JSON.stringify(outcome.value).slice(0, 200) : outcome.error;
}
