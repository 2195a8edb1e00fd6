import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { isError } from '../../core/history/reason.ts';

/** Whether an operation stands for others, or only for itself. */
export type Choice = 'sampled' | 'outstanding';

export interface OperationSample {
  /** How many operations each sampled one stands for. */
  readonly stride: number;
  /** Takes an operation's position in the order of invocation. Returns undefined if it is left out. */
  readonly getChoice: (ordinal: number) => Choice | undefined;
}

/** The parts of the bound for the even sample, and for the evidence. The outliers get the rest. */
const shares = { sampled: 0.6, evidence: 0.2 };
/** Each block of this many strides adds up to two outliers. */
const stridesPerBlock = 6;

interface Open {
  readonly ordinal: number;
  readonly invoke: OpEvent;
}

/**
 * Chooses about `bound` of a history's `total` operations. It takes every n-th of each type and outcome, so that each
 * count over any period is right to within n. It adds the slowest operation and the first error of each short period.
 */
export function sampleOperations(
  history: History,
  total: number,
  bound: number,
  isEvidence: (invoke: OpEvent, endNs: number) => boolean,
): OperationSample {
  const stride = Math.ceil(total / (shares.sampled * bound));
  const sampled: number[] = [];
  const evidence: number[] = [];
  const outliers = new Outliers(stride * stridesPerBlock);
  const countsByOp = new Map<string, Map<string, number>>();
  const visit = ({ ordinal, invoke }: Open, complete: OpEvent): void => {
    const counts = countsByOp.getOrInsertComputed(invoke.op, () => new Map());
    const outcome =
      complete.reason === undefined ? complete.phase : complete.phase + complete.reason;
    const count = counts.get(outcome) ?? 0;
    counts.set(outcome, count + 1);
    // The middle of each stride, so that a single error does not count as many.
    if (count % stride === stride >> 1) sampled.push(ordinal);
    if (evidence.length < shares.evidence * bound && isEvidence(invoke, complete.timeNs))
      evidence.push(ordinal);
    outliers.add(ordinal, complete.timeNs - invoke.timeNs, isError(complete));
  };
  const open = new Map<number, Open>();
  let invoked = 0;
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    const own = open.get(event.process);
    if (event.phase === 'invoke') open.set(event.process, { ordinal: invoked++, invoke: event });
    else if (own !== undefined && open.delete(event.process)) visit(own, event);
  }
  for (const own of open.values()) visit(own, own.invoke);

  const choices = new Map<number, Choice>();
  for (const ordinal of [...evidence, ...outliers.list()]) choices.set(ordinal, 'outstanding');
  for (const ordinal of sampled) choices.set(ordinal, 'sampled');
  return { stride, getChoice: (ordinal) => choices.get(ordinal) };
}

/** The slowest operation and the first error of each block of operations. */
class Outliers {
  readonly #blockSize: number;
  readonly #slowest = new Map<number, { readonly ordinal: number; readonly latencyNs: number }>();
  readonly #errors = new Map<number, number>();

  constructor(blockSize: number) {
    this.#blockSize = blockSize;
  }

  add(ordinal: number, latencyNs: number, hasFailed: boolean): void {
    const block = Math.floor(ordinal / this.#blockSize);
    if (latencyNs > (this.#slowest.get(block)?.latencyNs ?? -1))
      this.#slowest.set(block, { ordinal, latencyNs });
    if (hasFailed && !this.#errors.has(block)) this.#errors.set(block, ordinal);
  }

  list(): number[] {
    return [...this.#slowest.values().map(({ ordinal }) => ordinal), ...this.#errors.values()];
  }
}
