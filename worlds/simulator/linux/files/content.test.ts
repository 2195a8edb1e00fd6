import { expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../../core/testing/temporary-directory.ts';
import { Content, ContentStore } from './content.ts';

const directory = createSuiteDirectory();

it('content in a buffer behaves like a real file, also when it moves into one', () => {
  const rng = rngOf(Number(process.env.DTEST_PROPERTY_SEED ?? 0));
  using store = new ContentStore(directory);
  const drawOffset = (): number => rng.int(0, rng.pick([10, 10_000, 10_000, 300_000]));
  for (let round = 0; round < 30; round++) {
    const initial = Buffer.alloc(rng.int(0, 3), 1);
    const content = new Content(store, initial);
    const reference = new Content(store, initial);
    reference.getPath();
    for (let step = 1; step <= 20; step++) {
      const offset = drawOffset();
      const bytes = rng.float() < 0.3 ? undefined : Buffer.alloc(rng.int(0, 5000), step);
      for (const each of [content, reference]) {
        if (bytes === undefined) each.resize(offset);
        else each.write(offset, bytes);
      }
      const range = [drawOffset(), drawOffset()] as const;
      expect(content.read(...range).equals(reference.read(...range))).toBe(true);
    }
    content.getPath();
    expect(content.read(0, Infinity).equals(reference.read(0, Infinity))).toBe(true);
  }
});
