import { expect, it } from 'vitest';
import { ConfirmationQueue } from './confirmation.ts';
import { type Digest, createNondeterminismDigest } from './digest.ts';

const metrics = { ok: 1, fail: 0, info: 0, faults: {}, virtualMs: 1, events: 1 };
const firstRun = { checksum: '1', originNs: 0, focus: { atNs: 0, node: 'n1', values: [] } };

/** Adds all failures at once. Returns the seeds that were repeated, and the outcome of each. */
async function confirm(
  kinds: readonly string[],
  unrepeatable: readonly number[] = [],
  holds = false,
) {
  const counted = new Set<string | undefined>();
  const confirmations = new ConfirmationQueue({ holds });
  const repeated: number[] = [];
  const outcomes: string[] = [];
  for (const [seed, kind] of kinds.entries()) {
    const digest: Digest = { outcome: 'invalid', kind, firstRun, ...metrics };
    void confirmations.add({
      digest,
      // Later seeds fail sooner.
      line: { ...digest, combination: 0, seed, wallMs: 0, toViolation: 100 - seed },
      isCounted: () => counted.has(kind),
      repeat() {
        repeated.push(seed);
        const differs = unrepeatable.includes(seed);
        return Promise.resolve({
          digest: differs ? createNondeterminismDigest(digest, '') : digest,
        });
      },
      accept(result) {
        counted.add(result.digest.kind);
        outcomes[seed] = result.digest.outcome;
      },
    });
  }
  await confirmations.finished();
  return { repeated: repeated.sort((one, other) => one - other), outcomes };
}

it('repeats only the first failure of each kind', async () => {
  expect(await confirm(['lost', 'lost', 'crash', 'lost'])).toEqual({
    repeated: [0, 2],
    outcomes: ['invalid', 'invalid', 'invalid', 'invalid'],
  });
});

it('counts no failure of a kind until one has repeated', async () => {
  expect(await confirm(['lost', 'lost', 'lost', 'lost'], [0, 1])).toEqual({
    repeated: [0, 1, 2],
    outcomes: ['unknown', 'unknown', 'invalid', 'invalid'],
  });
});

it('repeats the mildest failure of each kind if it may hold them back', async () => {
  expect(await confirm(['lost', 'crash', 'lost', 'lost'], [3], true)).toEqual({
    repeated: [1, 2, 3],
    outcomes: ['invalid', 'invalid', 'invalid', 'unknown'],
  });
});
