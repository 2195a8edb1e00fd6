import type { Flow, IpHost } from './ip.ts';
import type { MessageWatch } from '../../trace.ts';

interface Segment {
  readonly sentNs: number;
  readonly deliver: () => void;
  readonly watch: MessageWatch | undefined;
  hasArrived: boolean;
}

const minRetransmitNs = 200e6;
/** Linux backs off to two minutes, which would outlast a run. */
const maxRetransmitNs = 1600e6;

/**
 * One direction of a connection. It sends segments until they arrive, and delivers each once and in
 * order. The simulator sees both ends, so it needs no acknowledgments.
 */
export class ReliableStream implements Flow {
  readonly to: IpHost;
  readonly from: IpHost;
  /** Called after a retransmission, with the age of the oldest segment. It may abandon the stream. */
  onDelay: ((waitedNs: number) => void) | undefined;
  #outbox: Segment[] = [];
  #hasTimer = false;

  constructor(from: IpHost, to: IpHost) {
    this.from = from;
    this.to = to;
  }

  send(deliver: () => void, watch?: MessageWatch): void {
    const segment = { sentNs: this.from.network.time.nowNs(), deliver, watch, hasArrived: false };
    this.#outbox.push(segment);
    this.#transmit([segment]);
    if (!this.#hasTimer && this.from.hasLinkTo(this.to)) this.#retransmitAfter(minRetransmitNs);
  }

  isSending(): boolean {
    return this.#outbox.length > 0;
  }

  /** Stops retransmitting. What is in flight may still arrive, and later segments do not wait for it. */
  abandon(): void {
    this.#outbox = [];
  }

  #transmit(segments: readonly Segment[]): void {
    const outbox = this.#outbox;
    this.from.send(this.to, () => {
      if (!this.to.hasPower && this.from.hasLinkTo(this.to)) return;
      for (const segment of segments) segment.hasArrived = true;
      while (outbox[0]?.hasArrived === true) {
        const { deliver, watch } = outbox.shift() as Segment;
        this.from.network.backlog.receive(this, deliver);
        watch?.('arrived');
      }
    });
  }

  #retransmitAfter(delayNs: number): void {
    const { time } = this.from.network;
    this.#hasTimer = true;
    time.quietly.after(delayNs, () => {
      this.#hasTimer = false;
      const [oldest] = this.#outbox;
      if (oldest === undefined) return;
      const waitedNs = time.nowNs() - oldest.sentNs;
      if (waitedNs < minRetransmitNs) {
        this.#retransmitAfter(minRetransmitNs - waitedNs);
        return;
      }
      oldest.watch?.('resent');
      // As in Linux, small segments are merged when they are sent again.
      this.#transmit([...this.#outbox]);
      this.#retransmitAfter(Math.min(maxRetransmitNs, waitedNs));
      this.onDelay?.(waitedNs);
    });
  }
}
