import type { ReliableStream } from './reliable-stream.ts';
import type { SocketOptions } from './socket.ts';

export interface KeepAliveEvents {
  /** Called when a probe has reached the peer. Returns whether the peer still knows the connection. */
  readonly acknowledgeProbe: () => boolean;
  readonly onTimeout: () => void;
}

/** Probes an idle connection, and ends it if the peer does not answer. See Linux's tcp_timer.c. */
export class KeepAlive {
  readonly #stream: ReliableStream;
  readonly #options: SocketOptions;
  readonly #events: KeepAliveEvents;
  #heardNs = 0;
  #probes = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(stream: ReliableStream, options: SocketOptions, events: KeepAliveEvents) {
    this.#stream = stream;
    this.#options = options;
    this.#events = events;
    this.noteActivity();
    this.restart();
  }

  noteActivity(): void {
    this.#heardNs = this.#stream.from.network.time.nowNs();
    this.#probes = 0;
  }

  /** Must be called when an option changes. */
  restart(): void {
    this.stop();
    if (this.#options.keepAlive !== 0) this.#checkAfter(1e9 * this.#options.keepIdleSeconds);
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #checkAfter(delayNs: number): void {
    this.#cancelTimer = this.#stream.from.network.time.quietly.timer(delayNs, () => this.#check());
  }

  #check(): void {
    const { from, to } = this.#stream;
    const { keepIdleSeconds, keepIntervalSeconds, keepCount, userTimeoutMs } = this.#options;
    // Retransmissions take the place of probes.
    if (this.#stream.isSending()) this.noteActivity();
    const idleNs = from.network.time.nowNs() - this.#heardNs;
    if (idleNs < 1e9 * keepIdleSeconds) {
      this.#checkAfter(1e9 * keepIdleSeconds - idleNs);
    } else if (
      userTimeoutMs > 0
        ? this.#probes > 0 && idleNs >= 1e6 * userTimeoutMs
        : this.#probes >= keepCount
    ) {
      this.#events.onTimeout();
    } else {
      this.#probes++;
      from.send(to, () => {
        if (to.hasPower && this.#events.acknowledgeProbe())
          to.send(from, () => this.noteActivity());
      });
      this.#checkAfter(1e9 * keepIntervalSeconds);
    }
  }
}
