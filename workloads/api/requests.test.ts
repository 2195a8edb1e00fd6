import { expect, it } from 'vitest';
import type { ApiOperation } from '../../core/api/description.ts';
import { rngOf } from '../../core/math/rng.ts';
import { RequestSource } from './requests.ts';

it('consecutive runs reach every group of a large API, however small it is', async () => {
  const sizes = { large: 40, medium: 8, tiny: 1 };
  const operations = Object.entries(sizes).flatMap(([group, length]) =>
    Array.from({ length }, (_, at): ApiOperation => {
      const shape = { kind: 'record', fields: [] } as const;
      return { name: `${group} ${at}`, group, path: [], isRead: false, shape };
    }),
  );
  const sent = new Set<string>();
  for (const turn of [1, 2, 3]) {
    const source = new RequestSource(operations, rngOf(turn, 'test'), { isEven: true, turn });
    for (let id = 0; id < 100; id++) {
      await source.write(({ operation }) => {
        sent.add(operation.split(' ')[0]!);
        return Promise.resolve({ id, answer: { status: 200, body: 'OK' } });
      });
    }
  }
  expect([...sent].sort()).toEqual(Object.keys(sizes));
});
