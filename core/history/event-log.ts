import { EventPages, type PageStore } from './event-pages.ts';
import { type FaultEvent, type HistoryEvent, type Key, isFaultEvent } from './event.ts';
import type { History } from './history.ts';

export interface Paging {
  readonly store: PageStore;
  /** A history with more events leaves the heap. Default: 100,000. */
  readonly maxResidentEvents?: number;
  /** A group of keys takes no new key once it has this many events. Default: 20,000. */
  readonly eventsPerGroup?: number;
}

/** Up to this length, a history needs some tens of megabytes, and is read fastest from an array. */
const defaultMaxResidentEvents = 100_000;
/** A check holds one group in memory, and the clients wait while it is checked during a run. */
const defaultEventsPerGroup = 20_000;
/** Reads of old keys spread over all groups. Saving these sooner would make very many small pages. */
const maxUnsavedEvents = 50_000;
/** About what the final reads and the conditions of the verdict keep of a key, and a checker of an event. */
const bytesPerKey = 300;
const bytesPerEvent = 300;

/**
 * A growing history. With `paging`, a long one moves to pages outside the heap, where every reader finds the same
 * events as in memory. The pages have each event twice: in the order of the history, and with the other events of its key.
 */
export class EventLog implements History {
  length = 0;
  readonly #paging: Paging | undefined;
  readonly #faults: FaultEvent[] = [];
  #resident: HistoryEvent[] = [];
  #paged: { readonly all: EventPages; readonly byKey: KeyGroups } | undefined;

  constructor(paging?: Paging) {
    this.#paging = paging;
  }

  /** A property, because a user's checker may take it from its history. */
  readonly events = (): Iterable<HistoryEvent> => this.#paged?.all.events() ?? this.#resident;

  append(event: HistoryEvent): void {
    this.length++;
    if (isFaultEvent(event)) this.#faults.push(event);
    if (this.#paged !== undefined) {
      this.#paged.all.append(event);
      this.#paged.byKey.append(event);
      return;
    }
    this.#resident.push(event);
    if (this.#paging === undefined) return;
    const { maxResidentEvents = defaultMaxResidentEvents } = this.#paging;
    if (this.length > maxResidentEvents) this.#moveToPages(this.#paging);
  }

  /** Returns the events from a position on. */
  since(position: number): readonly HistoryEvent[] {
    return this.#paged?.all.since(position) ?? this.#resident.slice(position);
  }

  faultEvents(): readonly FaultEvent[] {
    return [...this.#faults];
  }

  eventsAround(fromNs: number, toNs: number): Iterable<HistoryEvent> {
    return this.#paged?.all.around(fromNs, toNs) ?? this.#resident;
  }

  keyGroups(): readonly History[] {
    if (this.#paged === undefined) return [this];
    return this.#paged.byKey.groups.map((group) => ({
      events: () => [...group.events(), ...this.#faults].sort((a, b) => a.index - b.index),
    }));
  }

  /** Estimates the heap that the end of a run needs for what is in pages. */
  estimatePagedBytes(): number {
    return this.#paged?.byKey.estimateBytes() ?? 0;
  }

  #moveToPages({ store, eventsPerGroup = defaultEventsPerGroup }: Paging): void {
    const all = new EventPages(store);
    const byKey = new KeyGroups(store, eventsPerGroup);
    for (const event of this.#resident) {
      all.append(event);
      byKey.append(event);
    }
    this.#paged = { all, byKey };
    this.#resident = [];
  }
}

/** The operations of a history, divided by key. A key belongs to the group that was the last when it was first used. */
class KeyGroups {
  readonly groups: EventPages[] = [];
  readonly #store: PageStore;
  readonly #eventsPerGroup: number;
  readonly #byKey = new Map<Key | undefined, EventPages>();
  /** The group of each open operation. Its completion need not repeat the key. */
  readonly #byProcess = new Map<number, EventPages>();
  #unsavedEvents = 0;
  #maxLength = 0;

  constructor(store: PageStore, eventsPerGroup: number) {
    this.#store = store;
    this.#eventsPerGroup = eventsPerGroup;
  }

  append(event: HistoryEvent): void {
    if (isFaultEvent(event)) return;
    const { phase, process, key } = event;
    const group =
      (phase === 'invoke' ? undefined : this.#byProcess.get(process)) ??
      this.#findGroup(key ?? undefined);
    if (phase === 'invoke') this.#byProcess.set(process, group);
    else this.#byProcess.delete(process);

    this.#unsavedEvents -= group.unsavedEvents;
    group.append(event);
    this.#unsavedEvents += group.unsavedEvents;
    this.#maxLength = Math.max(this.#maxLength, group.length);
    if (this.#unsavedEvents <= maxUnsavedEvents) return;
    for (const each of this.groups) each.flush();
    this.#unsavedEvents = 0;
  }

  estimateBytes(): number {
    return this.#byKey.size * bytesPerKey + this.#maxLength * bytesPerEvent;
  }

  #findGroup(key: Key | undefined): EventPages {
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    if ((this.groups.at(-1)?.length ?? Infinity) >= this.#eventsPerGroup) {
      // The keys of the one before it have been replaced by now.
      const replaced = this.groups.at(-2);
      this.#unsavedEvents -= replaced?.unsavedEvents ?? 0;
      replaced?.flush();
      this.groups.push(new EventPages(this.#store));
    }
    const last = this.groups.at(-1) as EventPages;
    this.#byKey.set(key, last);
    return last;
  }
}
