import { expect, it } from 'vitest';
import { watchImagePulls } from './image-pulls.ts';
import { findPodProblem } from './problems.ts';
import type { Pod } from './resources.ts';

const waitingFor = (reason: string, uid = 'first') =>
  ({
    metadata: { name: 'ledger-0', uid },
    status: {
      containerStatuses: [{ name: 'ledger', state: { waiting: { reason, message: 'no route' } } }],
    },
  }) as unknown as Pod;

const attempt = ['ErrImagePull', 'ErrImagePull', 'ImagePullBackOff'];

it('a pod may still start until the third pull of its image has failed', () => {
  const observe = watchImagePulls();
  for (const pod of [...attempt, ...attempt].map((reason) => waitingFor(reason)))
    expect([observe(pod), findPodProblem(pod, { mayCreateObjects: false })]).toEqual([null, null]);
  expect(observe(waitingFor('ErrImagePull', 'replacement'))).toBeNull();
  expect(observe(waitingFor('ErrImagePull'))).toMatch(/^after 3 attempts, .*ledger-0 .*no route/);
});
