import { type TimelineEvent, fileKinds } from '../../../core/run/timeline.ts';
import { createValuePattern } from '../../../core/run/timeline.ts';
import type { MessageBlock } from '../../messages/block.ts';
import { formatTimelineEvent } from '../../messages/timeline-log.ts';
import type { Item, Scene, SceneSource } from './scene.ts';

/** An empty field matches every event. */
export type EventFilter = Readonly<Record<'node' | 'key' | 'value' | 'text', string>>;

/** A message, an operation, or a single event. */
interface Entry {
  readonly events: TimelineEvent[];
  readonly item: Item;
  /** Its lines, in lower case. */
  readonly text: string;
}

export interface MessagesSource extends SceneSource {
  readonly nodes: readonly string[];
  setFilter(filter: EventFilter): void;
  /** Returns the range of the matching entries around a moment. */
  findRange(atS: number): readonly [fromS: number, toS: number];
  /** Lists the matching events of a range, in order. */
  listEvents(fromS: number, toS: number): TimelineEvent[];
}

const maxDrawn = 3000;
const entriesBefore = 30;
const entriesAfter = 6;

/** Supplies a space-time diagram (Lamport 1978): a lane for each node, and for each client of the witness. */
export function createMessagesSource(
  block: MessageBlock,
  events: readonly TimelineEvent[],
): MessagesSource {
  const nodes = [...new Set(events.flatMap(listNodes))]
    .filter((node) => node !== '-')
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  const labels = [...nodes, ...new Set(block.witness.map(({ id }) => `client ${id}`)), 'others'];
  const lanes = new Map(labels.map((label, lane) => [label, lane]));
  const getLane = (label = ''): number => lanes.get(label) ?? labels.length - 1;
  const entries = groupEvents(events).map((own, id): Entry => ({
    events: own,
    item: { id, ...createItem(own, block, getLane) },
    text: own.map(formatTimelineEvent).join('\n').toLowerCase(),
  }));
  let matching = entries;
  const listVisible = (fromS: number, toS: number): Entry[] =>
    matching.filter(
      ({ item }) => item.fromS <= toS && (item.toS === Infinity ? item.fromS : item.toS) >= fromS,
    );
  const findRange = (atS: number): readonly [number, number] => {
    const at = matching.findLastIndex(({ item }) => item.fromS <= atS);
    const around = matching.slice(Math.max(0, at - entriesBefore), at + 1 + entriesAfter);
    const fromS = Math.min(atS, around[0]?.item.fromS ?? atS);
    const toS = Math.max(atS, around.at(-1)?.item.fromS ?? atS);
    const marginS = Math.max(0.001, (toS - fromS) / 20);
    return [fromS - marginS, toS + marginS];
  };
  return {
    nodes,
    startS: toSeconds(events[0]) - 0.1,
    endS: toSeconds(events.at(-1)) + 0.1,
    faults: block.faults,
    laneScale: 2,
    first: findRange(block.places[0]?.atS ?? 0),
    findRange,
    setFilter: (filter) =>
      void (matching = dropBeforeWrite(entries, filter).filter(createMatcher(filter))),
    listEvents(fromS, toS) {
      const visible = new Set(listVisible(fromS, toS).flatMap((entry) => entry.events));
      return events.filter(
        (event) => visible.has(event) && toSeconds(event) >= fromS && toSeconds(event) <= toS,
      );
    },
    scene(fromS, toS) {
      const visible = listVisible(fromS, toS);
      const step = Math.ceil(visible.length / maxDrawn);
      const items = visible
        .map(({ item }) => item)
        .filter(({ look }, at) => look === 'bad' || at % step === 0);
      const sampled = step > 1 ? ` One in ${String(step)} is drawn; zoom in for all.` : '';
      return {
        ...dropIdleLanes(labels, items),
        note: `${visible.length.toLocaleString('en-US')} of ${matching.length.toLocaleString('en-US')} matching items are in this range.${sampled} ${block.shown}`,
      };
    },
    describe: (id) =>
      (entries[id]?.events ?? []).map((event) => formatTimelineEvent(event).trim()).join('\n'),
  };
}

const maxLanes = 40;

/** A canvas has no room for all lanes of a large cluster. */
function dropIdleLanes(
  labels: readonly string[],
  items: readonly Item[],
): Pick<Scene, 'lanes' | 'items'> {
  const used = new Set(labels.length <= maxLanes ? labels.keys() : []);
  for (const { lane, toLane } of items) if (used.size < maxLanes) used.add(lane).add(toLane);
  const kept = [...used].sort((one, other) => one - other);
  return {
    lanes: kept.map((lane) => ({ label: labels[lane] ?? '' })),
    items: items
      .filter(({ lane, toLane }) => used.has(lane) && used.has(toLane))
      .map((item) => ({
        ...item,
        lane: kept.indexOf(item.lane),
        toLane: kept.indexOf(item.toLane),
      })),
  };
}

/** Before a client has sent a value, equal text is something else. */
function dropBeforeWrite(entries: readonly Entry[], { value }: EventFilter): readonly Entry[] {
  if (value === '') return entries;
  const pattern = createValuePattern(value);
  const at = entries.findIndex(
    ({ events: [first] }) =>
      first?.kind === 'invoke' && pattern.test(first.output?.split(' value=')[1] ?? ''),
  );
  return entries.slice(Math.max(0, at));
}

function toSeconds(event: TimelineEvent | undefined): number {
  return (event?.timeNs ?? 0) / 1e9;
}

/** Returns an event's node, and the other one of a message. */
function listNodes({ node, peer }: TimelineEvent): string[] {
  return peer === undefined ? [node] : [node, peer];
}

/** Joins the events of each message and of each operation. */
function groupEvents(events: readonly TimelineEvent[]): TimelineEvent[][] {
  const groups: TimelineEvent[][] = [];
  const open = new Map<string | undefined, TimelineEvent[]>();
  for (const event of events) {
    const { id, kind } = event;
    const group = (kind === 'invoke' ? undefined : open.get(id)) ?? [];
    if (group.push(event) === 1) groups.push(group);
    if (kind === 'invoke' || kind === 'send' || kind === 'lost') open.set(id, group);
    if (kind === 'ok' || kind === 'fail' || kind === 'info') open.delete(id);
  }
  return groups;
}

const harmfulKinds = new Set<TimelineEvent['kind']>([
  'violation',
  'exit',
  'kill',
  'power',
  'damage',
]);
const maxLabelLength = 18;

function createItem(
  events: readonly TimelineEvent[],
  { witness }: MessageBlock,
  getLane: (label?: string) => number,
): Omit<Item, 'id'> {
  const [first, second] = events as [TimelineEvent, TimelineEvent?];
  const { node, kind, output = '' } = first;
  const fromS = toSeconds(first);
  // The lines have times in whole microseconds.
  const witnessed = witness.find(
    ({ id, callNs }) => id === first.id && Math.abs(callNs / 1e9 - fromS) < 1e-6,
  );
  if (kind === 'invoke' && witnessed !== undefined) {
    const lane = getLane(`client ${witnessed.id}`);
    const look = second?.kind === 'ok' || second?.kind === 'fail' ? second.kind : 'info';
    return {
      kind: 'bar',
      lane,
      toLane: lane,
      fromS,
      toS: second ? toSeconds(second) : Infinity,
      look: witnessed.isCulprit ? 'bad' : look,
      text: second?.output ?? output,
    };
  }
  const lane = getLane(first.id?.startsWith('p') === true ? undefined : node);
  const received = events.find((event) => event.kind === 'receive');
  if (kind === 'lost' || (kind === 'send' && received !== undefined)) {
    return {
      kind: 'arrow',
      lane,
      toLane: getLane(listNodes(first)[1]),
      fromS,
      toS: received ? toSeconds(received) : Infinity,
      look: received ? (events.some((event) => event.kind === 'held') ? 'held' : 'ok') : 'lost',
      // The first word names the kind of a message. After a method or a command, the next one does.
      text: (/^\s*(?:[A-Z]+ )?[^\s,]*/u.exec(output)?.[0] ?? '').slice(0, maxLabelLength),
    };
  }
  const look = harmfulKinds.has(kind) ? 'bad' : fileKinds.has(kind) ? 'ok' : 'note';
  return { kind: 'note', lane, toLane: lane, fromS, toS: fromS, look, text: kind };
}

function createMatcher({ node, key, value, text }: EventFilter): (entry: Entry) => boolean {
  const words = text.toLowerCase().split(/\s+/u).filter(Boolean);
  const createPatterns = (keyPrefix: string): RegExp[] =>
    [key === '' ? '' : keyPrefix + key, value].filter(Boolean).map(createValuePattern);
  // Only an operation says which part of it is the key.
  const ofOperations = createPatterns('key=');
  const ofData = createPatterns('');
  const hasData = ({ id, output = '' }: TimelineEvent): boolean =>
    (id?.startsWith('p') === true ? ofOperations : ofData).every((pattern) => pattern.test(output));
  return (entry) =>
    (node === '' || entry.events.some((event) => listNodes(event).includes(node))) &&
    (entry.item.look === 'bad' || entry.events.some(hasData)) &&
    words.every((word) =>
      /^-./u.test(word) ? !entry.text.includes(word.slice(1)) : entry.text.includes(word),
    );
}
