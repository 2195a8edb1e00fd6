/**
 * Why a node starts: for the first time, again on its data, or after its data was erased. It stays
 * `wiped` until the node has responded once, so that a start that fails is repeated in the same way.
 */
export type StartKind = 'first' | 'restart' | 'wiped';

/** One start of a node. The object is the same for as long as that process is the latest. */
export class IncarnationStart {
  readonly kind: StartKind;
  /** When the process first responded to a status request, on its clock. */
  respondedMs: number | undefined;
  /** The latest system call that an injected fault made fail, such as `write failed with ENOSPC`. Only the simulator knows it. */
  failedCall?: string;
  readonly #nowMs: () => number;
  #firstFailedCallMs: number | undefined;

  constructor(kind: StartKind, nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs;
    this.kind = kind;
  }

  /** The time since its first response, or 0 before. */
  get uptimeMs(): number {
    return this.respondedMs === undefined ? 0 : this.#nowMs() - this.respondedMs;
  }

  /** The time since a fault first made one of its calls fail, or 0 before. */
  get firstFailedCallAgoMs(): number {
    return this.#firstFailedCallMs === undefined ? 0 : this.#nowMs() - this.#firstFailedCallMs;
  }

  recordFailedCall(description: string): void {
    this.failedCall = description;
    this.#firstFailedCallMs ??= this.#nowMs();
  }

  recordResponse(): void {
    this.respondedMs ??= this.#nowMs();
  }
}

/** Returns the kind of a node's next start. `countBeforeWipe` is the number of its starts before the last wipe. */
export function getNextStartKind(
  earlier: readonly { readonly start: IncarnationStart }[],
  countBeforeWipe: number | undefined,
): StartKind {
  if (earlier.length === 0) return 'first';
  if (countBeforeWipe === undefined) return 'restart';
  const sinceWipe = earlier.slice(countBeforeWipe);
  return sinceWipe.some(({ start }) => start.respondedMs !== undefined) ? 'restart' : 'wiped';
}
