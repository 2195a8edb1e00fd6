/**
 * Deduplicates the requests forwarded by one node, which numbers them from 1 in each incarnation.
 */
export interface ForwardWindow {
  /** By incarnation id, in order of first contact. */
  readonly incarnations: Map<string, Incarnation>;
}

interface Incarnation {
  /** The sender has completed or abandoned all requests below this number. */
  oldest: number;
  /** The numbers seen from `oldest` on, plus lower ones that are not pruned yet. */
  readonly seen: Set<number>;
  /** The size of `seen` that triggers pruning. */
  pruneAt: number;
}

/** No message is expected to outlive this many restarts of its sender. */
const maxIncarnations = 1000;

const minPruneSize = 256;

/** Creates an empty record of received forwarded requests, which is used to detect duplicates. */
export function emptyWindow(): ForwardWindow {
  return { incarnations: new Map() };
}

/**
 * Records a forwarded request and returns whether it is new rather than a duplicate. `oldest` is
 * the lowest number that the sender was still waiting for, so lower ones need no reply and no
 * memory.
 */
export function isFirstCopy(
  window: ForwardWindow,
  message: { readonly boot: string; readonly number: number; readonly oldest: number },
): boolean {
  const incarnation = window.incarnations.get(message.boot) ?? addIncarnation(window, message.boot);
  incarnation.oldest = Math.max(incarnation.oldest, message.oldest);
  if (message.number < incarnation.oldest || incarnation.seen.has(message.number)) return false;
  incarnation.seen.add(message.number);
  if (incarnation.seen.size >= incarnation.pruneAt) prune(incarnation);
  return true;
}

/** Pruning whenever the set has doubled takes amortized constant time per message. */
function prune(incarnation: Incarnation): void {
  for (const number of incarnation.seen)
    if (number < incarnation.oldest) incarnation.seen.delete(number);
  incarnation.pruneAt = Math.max(minPruneSize, 2 * incarnation.seen.size);
}

function addIncarnation(window: ForwardWindow, boot: string): Incarnation {
  const incarnation: Incarnation = { oldest: 0, seen: new Set(), pruneAt: minPruneSize };
  window.incarnations.set(boot, incarnation);
  if (window.incarnations.size > maxIncarnations) {
    const first = window.incarnations.keys().next();
    if (first.done !== true) window.incarnations.delete(first.value);
  }
  return incarnation;
}
