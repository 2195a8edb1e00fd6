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
