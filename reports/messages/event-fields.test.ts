import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { EventFields, TimelineEvent } from '../../core/run/timeline.ts';
import { damageCauses, damageForms } from '../../core/simulation/file-damage.ts';
import { formatEventFields, parseEventFields } from './event-fields.ts';
import { formatTimelineEvent, parseTimelineEvent } from './timeline-log.ts';

/** Names have the separators of the lines in them. */
const path = fc
  .array(fc.constantFrom('log', '7', ', ', ' at ', '(', ')', '|', ' from ', '.tmp', 'é'))
  .map((parts) => `/data/${parts.join('')}x`);
const size = fc.nat();

const change = fc.oneof(
  fc.record({ verb: fc.constantFrom('created', 'removed'), path }),
  fc.record({ verb: fc.constant('renamed'), path, oldPath: path }),
  fc.record({ verb: fc.constant('resized'), path, oldSize: size, size }),
  fc.record({ verb: fc.constant('opened'), path, flags: fc.subarray(['O_APPEND', 'O_DSYNC']) }),
);
const access = fc.tuple(path, size, size, fc.boolean()).map(([name, from, length, isMapped]) => ({
  path: name,
  from,
  to: from + length,
  ...(isMapped && { isMapped }),
}));
const damage = fc.record({
  cause: fc.constantFrom(...damageCauses),
  form: fc.constantFrom(...damageForms),
  path,
  range: fc.tuple(size, size),
  needsPosix: fc.boolean(),
  description: path.map((name) => `${name} has 3 bytes (zeros are in its place)`),
});
const failedCall = fc.record({
  verb: fc.constantFrom('fsync of', 'write to'),
  path,
  error: fc.constantFrom('EIO', 'ENOSPC', 'short'),
});

it.each<[string, TimelineEvent['kind'], fc.Arbitrary<EventFields>]>([
  ['an access', 'write', fc.record({ access })],
  ['a change', 'file', fc.record({ change })],
  ['a sync', 'sync', fc.record({ sync: fc.record({ path, isComplete: fc.boolean() }) })],
  ['damage', 'damage', fc.record({ damage })],
  ['a failed call', 'machine', fc.record({ failedCall })],
  ['an ambush', 'machine', fc.record({ ambushedCall: path.map((name) => `sync of ${name}`) })],
])('the line of %s gives its fields back', async (_, kind, arbitrary) => {
  await fc.assert(
    fc.property(arbitrary, (fields) => {
      const event = { timeNs: 1e9, node: 'n1', kind, text: formatEventFields(fields)! };
      expect(parseTimelineEvent(formatTimelineEvent(event))).toEqual({ ...event, ...fields });
    }),
  );
});

it('the damage of an older timeline concerns the whole file with which its text begins', () => {
  expect(parseEventFields('damage', '/data/log is gone; it had 12 bytes').damage).toMatchObject({
    path: '/data/log',
    range: [0, Infinity],
  });
});

it.each(['to n2', 'to n2, tcp 1>2, 4 bytes', 'from n2 after 0.3 ms'])(
  'the peer of "%s" is n2',
  (text) => {
    expect(parseEventFields('send', text)).toEqual({ peer: 'n2' });
  },
);
