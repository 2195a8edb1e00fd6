/** Most histories number their processes from zero. */
const maxIndexedProcess = 1 << 16;

/**
 * A map from process numbers, for entries that are added and removed once per operation. A `Map` rebuilds
 * its table every few removals, which costs more than the rest of pairing two events.
 */
export class ProcessMap<Value> {
  private readonly indexed: (Value | undefined)[] = [];
  private readonly others = new Map<number, Value>();

  get(process: number): Value | undefined {
    return isIndexed(process) ? this.indexed[process] : this.others.get(process);
  }

  set(process: number, value: Value): void {
    if (isIndexed(process)) this.indexed[process] = value;
    else this.others.set(process, value);
  }

  delete(process: number): void {
    if (isIndexed(process)) this.indexed[process] = undefined;
    else this.others.delete(process);
  }
}

function isIndexed(process: number): boolean {
  return process >= 0 && process < maxIndexedProcess;
}
