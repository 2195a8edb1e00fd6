import { type HistoryEvent, type OpEvent, isFaultEvent } from './event.ts';

/** Keeps plain data outside the heap. */
export interface PageStore {
  /** Returns a function that loads an exact copy. */
  save<Data>(data: Data): () => Data;
}

/** A page is decoded at once, and should die young. Smaller pages would need more reads and more handles. */
const eventsPerPage = 2048;

interface PageHandle {
  /** The position after its last event. */
  readonly end: number;
  readonly fromNs: number;
  readonly toNs: number;
  readonly load: () => Page;
}

/** A growing list of events, of which only the last few are in memory. */
export class EventPages {
  length = 0;
  readonly #store: PageStore;
  readonly #pages: PageHandle[] = [];
  #unsaved: HistoryEvent[] = [];

  constructor(store: PageStore) {
    this.#store = store;
  }

  get unsavedEvents(): number {
    return this.#unsaved.length;
  }

  append(event: HistoryEvent): void {
    this.length++;
    if (this.#unsaved.push(event) >= eventsPerPage) this.flush();
  }

  flush(): void {
    if (this.#unsaved.length === 0) return;
    const timesNs = this.#unsaved.map(({ timeNs }) => timeNs);
    this.#pages.push({
      end: this.length,
      fromNs: Math.min(...timesNs),
      toNs: Math.max(...timesNs),
      load: this.#store.save(encodePage(this.#unsaved)),
    });
    this.#unsaved = [];
  }

  /** Returns the events from a position on. */
  since(position: number): HistoryEvent[] {
    const count = this.length - position;
    return count > 0 ? [...this.#read(({ end }) => end > position)].slice(-count) : [];
  }

  /** Yields the events of a period, and some around it. */
  around(fromNs: number, toNs: number): Iterable<HistoryEvent> {
    return this.#read((page) => page.toNs >= fromNs && page.fromNs <= toNs);
  }

  events(): Iterable<HistoryEvent> {
    return this.#read(() => true);
  }

  *#read(isWanted: (page: PageHandle) => boolean): Generator<HistoryEvent> {
    for (const handle of this.#pages) {
      if (!isWanted(handle)) continue;
      const page = handle.load();
      for (let row = 0; row < page.cells.length; row += rowLength) yield decodeEvent(page, row);
    }
    yield* this.#unsaved;
  }
}

/**
 * Events as rows of numbers. The verdict and the reports read a history dozens of times, and parsing it as JSON
 * would take several times as long.
 */
interface Page {
  readonly cells: Float64Array;
  readonly kinds: readonly Kind[];
  /** Whatever is not a number. A cell refers to it with a negative one. */
  readonly objects: readonly unknown[];
}

/** The fields that many events share. */
type Kind = Pick<OpEvent, 'op' | 'node' | 'stage' | 'phase'>;

const column = { kind: 0, index: 1, timeNs: 2, process: 3, key: 4, value: 5, dueNs: 6, rest: 7 };
const rowLength = 8;
/** The kind of a fault's event, all of which is in `rest`. */
const faultKind = -1;
/** The first objects of every page. */
const constants = [undefined, null];

function encodePage(events: readonly HistoryEvent[]): Page {
  const cells = new Float64Array(events.length * rowLength);
  const kinds: Kind[] = [];
  const kindNumbers = new Map<string, number>();
  const objects: unknown[] = [...constants];
  const toCell = (data: unknown): number => {
    if (typeof data === 'number' && data >= 0) return data;
    if (data === undefined || data === null) return -1 - constants.indexOf(data);
    return -objects.push(data);
  };
  for (const [at, event] of events.entries()) {
    const row = at * rowLength;
    if (isFaultEvent(event)) {
      cells[row + column.kind] = faultKind;
      cells[row + column.rest] = toCell(event);
      continue;
    }
    const { index, timeNs, process, op, key, node, stage, phase, value, dueNs } = event;
    const name = `${phase} ${stage} ${op.length} ${op}${node === undefined ? '' : ` ${node}`}`;
    if (!kindNumbers.has(name))
      kindNumbers.set(name, kinds.push({ op, node, stage, phase } as Kind) - 1);
    cells[row + column.kind] = kindNumbers.get(name) as number;
    cells[row + column.index] = index;
    cells[row + column.timeNs] = timeNs;
    cells[row + column.process] = process;
    cells[row + column.key] = toCell(key);
    cells[row + column.value] = toCell(value);
    cells[row + column.dueNs] = toCell(dueNs);
    cells[row + column.rest] = toCell(findRest(event));
  }
  return { cells, kinds, objects };
}

const fieldsInRow = new Set<string>([
  'index',
  'timeNs',
  'process',
  'op',
  'key',
  'node',
  'stage',
  'phase',
  'value',
  'dueNs',
] satisfies (keyof OpEvent)[]);

/** Returns the fields that have no cell, such as an error or the raw response. Most events have none. */
function findRest(event: OpEvent): Partial<OpEvent> | undefined {
  let rest: Record<string, unknown> | undefined;
  for (const field in event) {
    if (!fieldsInRow.has(field)) (rest ??= {})[field] = event[field as keyof OpEvent];
  }
  return rest;
}

/** The fields get the order in which a run records them, so that an event keeps its JSON. */
function decodeEvent(page: Page, row: number): HistoryEvent {
  const { cells, kinds } = page;
  const rest = readCell(page, row + column.rest);
  const kindNumber = cells[row + column.kind] as number;
  if (kindNumber === faultKind) return rest as HistoryEvent;
  const { op, node, stage, phase } = kinds[kindNumber] as Kind;
  const key = readCell(page, row + column.key);
  const dueNs = readCell(page, row + column.dueNs);
  const event: Record<string, unknown> = {
    index: cells[row + column.index],
    timeNs: cells[row + column.timeNs],
    process: cells[row + column.process],
    op,
  };
  if (key !== undefined) event.key = key;
  if (node !== undefined) event.node = node;
  if (stage !== undefined) event.stage = stage;
  event.phase = phase;
  event.value = readCell(page, row + column.value);
  if (dueNs !== undefined) event.dueNs = dueNs;
  if (rest !== undefined) Object.assign(event, rest);
  return event as unknown as OpEvent;
}

function readCell({ cells, objects }: Page, at: number): unknown {
  const cell = cells[at] as number;
  return cell >= 0 ? cell : objects[-1 - cell];
}
