import type { Backlog } from './hold.ts';
import type { Lane } from './lane.ts';
import { type Segment, type Sink, type Stage, segmentLength } from './stage.ts';

/** The number of bytes held per direction of a connection before the sender gets back pressure. */
export const holdLimitBytes = 64 * 1024;
const holdLimitSegments = 16 * 1024;

/** A directed link, as seen by its connections. */
export interface ProxyLink {
  /** Its permanent delay, which follows the impairments. */
  readonly distance?: () => Lane | undefined;
  /** Returns the queue in which its data must wait for a release, if it has to. */
  readonly backlog?: () => Backlog | undefined;
  isCut(): boolean;
  /** Called for each chunk, FIN or connection attempt that a cut holds. */
  onHeld(): void;
  /** Called for each segment that passes immediately. */
  onPassed?(): void;
  /** Called for each chunk of bytes and each blocked connection attempt, but not for a close. */
  onTraffic?(fate: 'delivered' | 'blocked'): void;
  /** Returns the link's impairment state, if it is impaired. */
  lane?(): Lane | undefined;
  /** Called for each segment that is impaired. */
  onImpaired?(): void;
  /** Called when an impairment resets a connection. If undefined, the connection is never reset. */
  onReset?(): void;
}

/**
 * Passes segments while the link is healthy, and holds them in order while it is cut. That is how
 * packet loss looks above TCP: nothing arrives, no error is reported, and retransmission delivers
 * everything after the heal. A reset discards what is held, because a dead sender does not
 * retransmit.
 */
export function createGate(link: ProxyLink, next: Sink): Stage {
  const held: Segment[] = [];
  let heldBytes = 0;
  return {
    queuedBytes: () => heldBytes,
    push(segment) {
      if (segment.kind === 'reset') {
        held.length = 0;
        heldBytes = 0;
      }
      const isCut = link.isCut();
      if (segment.kind === 'bytes') link.onTraffic?.(isCut ? 'blocked' : 'delivered');
      if (!isCut && held.length === 0) {
        link.onPassed?.();
        next.push(segment);
        return;
      }
      held.push(segment);
      heldBytes += segmentLength(segment);
      if (isCut) link.onHeld();
    },
    isFull() {
      if (!link.isCut()) return next.isFull();
      return heldBytes >= holdLimitBytes || held.length >= holdLimitSegments;
    },
    update() {
      while (!link.isCut() && (!next.isFull() || held[0]?.kind === 'reset')) {
        const segment = held.shift();
        if (segment === undefined) return;
        heldBytes -= segmentLength(segment);
        next.push(segment);
      }
    },
  };
}
