import { expect, it } from 'vitest';
import { type LaneItem, layOut } from './layout.ts';

it('draws an operation that follows a fault to the right of its label', () => {
  const text = { number: null, label: 'power loss', caption: 'last needed fault', description: '' };
  const items: LaneItem[] = [
    { ...text, lane: 'n1', style: 'fault', fromNs: 1, toNs: 1 },
    { ...text, lane: 'process 0', style: 'culprit', fromNs: 2, toNs: 3 },
  ];
  const [fault, read] = layOut(items).bars;
  expect(read!.x).toBeGreaterThan(fault!.x + fault!.width);
});

it('cuts a label only if the picture would otherwise be too wide', () => {
  const label = 'key 3: 138 → 168; committed: 87 → 88';
  const createItem = (_: unknown, at: number): LaneItem => {
    const text = { number: null, label, caption: '', description: '' };
    return { ...text, lane: 'n1', style: 'operation', fromNs: 2 * at, toNs: 2 * at + 1 };
  };
  const getLabel = (length: number) =>
    layOut(Array.from({ length }, createItem)).bars[0]!.item.label;
  expect(getLabel(2)).toBe(label);
  expect(getLabel(9)).toBe('key 3: 138 → 168; com…');
});
