import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Item, View } from './scene.ts';
import { overlap, placeArrowLabels, placeNoteLabels } from './stage-geometry.ts';

const view: View = {
  fromS: 0,
  toS: 1,
  left: 100,
  right: 900,
  top: 20,
  laneHeight: 40,
  height: 300,
  size: 13,
};

const arrows = fc
  .array(
    fc.tuple(
      fc.integer({ min: 0, max: 4 }),
      fc.integer({ min: 0, max: 4 }),
      fc.integer({ min: 0, max: 999 }),
      fc.constantFrom('vote', 'append', 'append-reply'),
    ),
    { minLength: 1, maxLength: 60 },
  )
  .map((all) =>
    all.map(([lane, toLane, at, text], id): Item => ({
      id,
      kind: 'arrow',
      lane,
      toLane,
      fromS: at / 1000,
      toS: at / 1000 + 0.02,
      look: 'ok',
      text,
    })),
  );

it('message labels never overlap, and are inside the picture', async () => {
  await fc.assert(
    fc.property(arrows, (all) => {
      const placed = placeArrowLabels(all, view, (text) => text.length * 7);
      if (all.some(({ fromS }) => fromS > 0.1 && fromS < 0.9)) expect(placed).not.toEqual([]);
      placed.forEach(({ box }, at) => {
        expect([box.x >= view.left, box.x + box.width <= view.right]).toEqual([true, true]);
        expect(placed.slice(at + 1).some((other) => overlap(box, other.box))).toBe(false);
      });
    }),
  );
});

it('the labels of events never overlap, and leave none out', async () => {
  await fc.assert(
    fc.property(arrows, (all) => {
      const placed = placeNoteLabels(all, view, (text) => text.length * 7);
      expect(placed.flatMap(({ notes }) => notes)).toHaveLength(all.length);
      placed.forEach(({ box }, at) => {
        expect(placed.slice(at + 1).some((other) => overlap(box, other.box))).toBe(false);
      });
    }),
  );
});
