import type { TimelineEvent } from '../../../core/run/timeline.ts';
import type { MessageBlock } from '../../messages/block.ts';
import { formatTimelineEvent, parseTimelineEvent } from '../../messages/timeline-log.ts';
import { addOptions } from './choices.ts';
import { createMessagesSource } from './messages-source.ts';
import { startStage } from './stage.ts';

const maxListed = 300;

/** Starts the diagram of a run's timeline, and the list of its visible events. */
export async function startMessages(block: MessageBlock): Promise<void> {
  const root = document.querySelector('[data-stage="messages"]');
  const list = root?.querySelector('.events');
  if (root === null || list == null) return;
  const source = createMessagesSource(block, await unpack(block.lines));
  const stage = startStage(root, {
    ...source,
    scene(fromS, toS) {
      showEvents(list, source.listEvents(fromS, toS));
      return source.scene(fromS, toS);
    },
  });
  const getField = (name: string): HTMLSelectElement | null =>
    root.querySelector(`[data-field="${name}"]`);
  const read = (name: string): string => getField(name)?.value.trim() ?? '';
  addOptions(
    getField('place'),
    block.places.map(({ name }) => name),
  );
  getField('node')?.append(...source.nodes.map((node) => new Option(node)));
  root.addEventListener('input', () => {
    source.setFilter({
      node: read('node'),
      key: read('key'),
      value: read('value'),
      text: read('text'),
    });
    stage?.show(...source.findRange(block.places[Number(read('place'))]?.atS ?? 0));
  });
}

async function unpack(lines: string): Promise<TimelineEvent[]> {
  const bytes = Uint8Array.from(atob(lines), (character) => character.charCodeAt(0));
  const text = await new Response(
    new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')),
  ).text();
  return text.split('\n').flatMap((line) => parseTimelineEvent(line) ?? []);
}

function showEvents(list: Element, events: readonly TimelineEvent[]): void {
  const violationAt = events.findIndex(({ kind }) => kind === 'violation');
  const from = Math.max(0, violationAt - 0.9 * maxListed);
  const listed = events.slice(from, from + maxListed);
  const noteMore = (count: number): string[] =>
    count > 0 ? [`… ${String(count)} more; zoom in or filter`] : [];
  const text = [
    ...noteMore(from),
    ...listed.map(formatTimelineEvent),
    ...noteMore(events.length - from - maxListed),
  ].join('\n');
  if (list.textContent === text) return;
  list.textContent = text;
  const share = (violationAt - from) / listed.length;
  list.scrollTop = share * list.scrollHeight - 0.8 * list.clientHeight;
}
