import { expect, it } from 'vitest';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { parseLeadership } from '../../systems/custom/leadership.ts';
import { warnOfIgnoredFields } from './ignored-fields.ts';

it.each([
  [[0, 0, 14, 90], 1],
  [[2, 2, 2, 2], 0],
  [[1, 1, 2, 2], 0],
  [['east', 'north', 'west'], 0],
])('a node whose only shard is %j in turn gets %i warnings', (shards, count) => {
  const samples = shards.map((shard, timeNs): StatusSample => {
    const status = parseLeadership('n1', { leader: true, term: 1, shard }, String);
    return { timeNs, statuses: { n1: status } };
  });
  const warnings = warnOfIgnoredFields(samples);
  expect(warnings.filter(({ concernsSystemFile }) => concernsSystemFile)).toHaveLength(count);
});
