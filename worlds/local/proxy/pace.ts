import type { ProxyLink } from './gate.ts';
import type { Ending, Lane } from './lane.ts';
import { runAt } from './precise-timer.ts';
import { type Segment, type Sink, type Stage, segmentLength } from './stage.ts';

/** A typical TCP maximum segment size. */
const packetBytes = 1460;

/** A segment in flight. */
interface DelayedSegment {
  readonly segment: Segment;
  dueMs: number;
  /** Whether it has already reserved its share of the link's bandwidth. */
  isCarried: boolean;
}

export interface PaceOptions {
  /** The number of bytes in flight before the sender gets back pressure. */
  readonly windowBytes: number;
  /** Called when a segment is due, so that there may be room for more. */
  readonly onMoved: () => void;
  /** Called when the connection must end in both directions. */
  readonly onReset: (ending: Ending) => void;
}

/**
 * Delays, throttles or fragments segments according to the link's impairments. A stream keeps its
 * order, so a delayed segment blocks those behind it, as a lost packet does.
 */
export function createPace(link: Partial<ProxyLink>, next: Sink, options: PaceOptions): Stage {
  const { windowBytes, onMoved, onReset } = options;
  const late: DelayedSegment[] = [];
  let lateBytes = 0;
  let cancelTimer: (() => void) | undefined;
  const update = (): void => {
    for (let first = late[0]; first !== undefined && !next.isFull(); first = late[0]) {
      if (!hasArrived(first, link.lane?.())) {
        cancelTimer?.();
        cancelTimer = runAt(first.dueMs, onMoved);
        return;
      }
      late.shift();
      lateBytes -= segmentLength(first.segment);
      next.push(first.segment);
    }
  };
  return {
    update,
    queuedBytes: () => lateBytes,
    isFull: () => (link.lane?.() === undefined ? next.isFull() : lateBytes >= windowBytes),
    push(segment) {
      if (segment.kind === 'reset') {
        late.length = 0;
        lateBytes = 0;
        next.push(segment);
        return;
      }
      const lane = link.lane?.();
      if (lane === undefined && late.length === 0) {
        next.push(segment);
        return;
      }
      const ending = lane?.chooseEnding();
      if (ending !== undefined && link.onReset !== undefined) {
        link.onReset();
        onReset(ending);
        return;
      }
      const nowMs = performance.now();
      const arrivalMs = lane?.arrivalMs(nowMs) ?? nowMs;
      if (lane !== undefined) link.onImpaired?.();
      for (const piece of splitSegment(segment, lane?.impairments.pieceBytes ?? packetBytes)) {
        late.push({ segment: piece, dueMs: arrivalMs, isCarried: false });
        lateBytes += segmentLength(piece);
      }
      update();
    },
  };
}

/** Whether the first queued segment is due. On a healthy link it always is. */
function hasArrived(first: DelayedSegment, lane: Lane | undefined): boolean {
  if (lane === undefined) return true;
  const nowMs = performance.now();
  if (!first.isCarried && first.dueMs <= nowMs) {
    first.isCarried = true;
    first.dueMs = lane.occupy(segmentLength(first.segment), nowMs);
  }
  return first.dueMs <= nowMs;
}

function splitSegment(segment: Segment, size: number): Segment[] {
  if (segment.kind !== 'bytes' || segment.bytes.length <= size) return [segment];
  const { bytes } = segment;
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => ({
    kind: 'bytes',
    bytes: bytes.subarray(at * size, (at + 1) * size),
  }));
}
