import type { OperationBlock } from '../../operations/block.ts';
import type { ChartRange } from './charts.ts';
import { addOptions } from './choices.ts';
import { type Filter, operationsSource } from './operations-source.ts';
import type { SceneSource } from './scene.ts';
import { type Stage, startStage } from './stage.ts';

/** Starts the operation timeline, which follows the range selected in the charts. */
export function startOperations(block: OperationBlock, charts: ChartRange): void {
  const root = document.querySelector('[data-stage="operations"]');
  if (root === null) return;
  const field = (name: string): HTMLSelectElement | null =>
    root.querySelector(`[data-field="${name}"]`);
  addOptions(field('kind'), block.kinds);
  const chosen = (name: string): number | null => {
    const value = field(name)?.value ?? '';
    return value === '' ? null : Number(value);
  };
  const getFilter = (): Filter => ({
    lanesBy: (field('lanes')?.value ?? 'client') as Filter['lanesBy'],
    kind: chosen('kind'),
    outcome: chosen('outcome'),
    text: field('text')?.value ?? '',
  });
  const source = operationsSource(block, getFilter);
  const stage = startStage(root, source);
  if (stage === null) return;
  for (const name of ['lanes', 'kind', 'outcome', 'text'])
    field(name)?.addEventListener('input', () => stage.refresh());
  const targets = listJumpTargets(block);
  const goTo = field('place');
  addOptions(
    goTo,
    targets.map(({ name }) => name),
  );
  goTo?.addEventListener('input', () => {
    const target = targets[Number(goTo.value === '' ? Number.NaN : goTo.value)];
    if (target !== undefined) stage.show(target.fromS, target.toS);
  });
  charts.onChoice((fromS, toS) => stage.show(fromS, toS));
  enableListing(root, stage, source);
}

interface JumpTarget {
  readonly name: string;
  readonly fromS: number;
  readonly toS: number;
}

/** Lists the targets of the "Go to" menu: violations and the starts of faults. */
function listJumpTargets({ regions, faults }: OperationBlock): readonly JumpTarget[] {
  return [
    ...regions.map(({ name, fromS, toS }) => {
      const marginS = Math.max(0.002, (toS - fromS) * 1.5);
      return { name: `✗ ${name}`, fromS: fromS - marginS, toS: toS + marginS };
    }),
    ...faults.map(({ labels, beginS, endS }) => {
      const marginS = Math.min(0.25, (endS - beginS) / 4);
      return {
        name: `fault at ${beginS.toFixed(1)} s: ${labels[0] ?? ''}`,
        fromS: beginS - marginS,
        toS: beginS + 3 * marginS,
      };
    }),
  ];
}

/** To see more entries, the user zooms in or filters. */
const maxEntries = 200;

/** Lists the visible operations as text, as an accessible alternative to the canvas. */
function enableListing(root: Element, stage: Stage, source: SceneSource): void {
  const listing = root.querySelector<HTMLDetailsElement>('details.listing');
  const list = listing?.querySelector('ol') ?? null;
  if (listing === null || list === null) return;
  const fill = (): void => {
    if (!listing.open) return;
    const { items } = source.scene(...stage.window());
    const lines = items
      .slice(0, maxEntries)
      .map(({ id }) => source.describe(id).replaceAll('\n', '; '));
    const hidden = items.length - lines.length;
    if (hidden > 0) lines.push(`and ${hidden.toLocaleString('en-US')} more: zoom in or filter`);
    list.replaceChildren(...lines.map(entryOf));
  };
  listing.addEventListener('toggle', fill);
  for (const button of listing.querySelectorAll('button')) button.addEventListener('click', fill);
}

function entryOf(text: string): HTMLElement {
  const entry = document.createElement('li');
  entry.textContent = text;
  return entry;
}
