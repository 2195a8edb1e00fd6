import { afterEach, expect, it } from 'vitest';
import { eventually } from '../../../core/testing/eventually.ts';
import { closePairs, connected, forward } from './testing/pair.ts';

afterEach(closePairs);

/** Sends two chunks over a held link, and returns the round of the first. */
async function holdTwoChunks() {
  const connection = await connected();
  const { hold } = connection.pair.mesh;
  hold.put([forward]);
  const rounds: number[] = [];
  let round = -1;
  for (const text of ['old', 'new']) {
    connection.near.write(text);
    await eventually('data on the link', () => {
      round++;
      return hold.advance([]).length > 0;
    });
    rounds.push(round);
  }
  return { ...connection, hold, round: rounds[0]! };
}

it('a held link delivers only the released rounds, and the rest when the hold ends', async () => {
  const { hold, round, far, heard, replies } = await holdTwoChunks();
  far.write('reply');
  await eventually('the other direction to flow', () => replies() === 'reply');
  expect(heard()).toBe('');
  hold.advance([{ ...forward, round, isLost: false }]);
  await eventually('the first chunk', () => heard() !== '');
  expect(heard()).toBe('old');
  hold.put([]);
  await eventually('the second chunk', () => heard().endsWith('new'));
});

it('lost data ends its connection, so that the stream has no gap', async () => {
  const { hold, round, near, far, heard } = await holdTwoChunks();
  hold.advance([{ ...forward, round, isLost: true }]);
  hold.put([]);
  await eventually('both ends to close', () => near.destroyed && far.destroyed);
  expect(heard()).toBe('');
});
