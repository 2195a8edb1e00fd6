import type { Op } from '../core/history/event.ts';
import type { Workload } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import { endless, withDefaultRateLimit } from './generators/combinators.ts';

const query: Op = { op: 'leader', value: null };

/** Every client asks its node whether it leads. The system needs no other operation. */
export const leader: Workload = {
  name: 'leader',
  summary: 'leader election: no term has two leaders, and only one remains after the faults',
  operations: ['leader'],
  reads: ['leader'],
  asksEveryNode: true,
  generator: () => withDefaultRateLimit(endless(() => query)),
  finalReads: () => [{ op: query, key: 'leader', written: 'ok' }],
  ...checkedBy('leader-election'),
};
