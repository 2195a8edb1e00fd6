import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { apply, runScript } from '../testing/scripted-cluster.ts';

it.each([
  ['names replicas that keep disagreeing', Infinity, true],
  ['does not name a replica that catches up', 2000, false],
])('the headline %s', async (_, lagMs, isNamed) => {
  const primary = new Map<unknown, Json>();
  let lastWriteMs = 0;
  const { valid, reason } = await runScript(
    {
      respond(node, op, { nowMs }) {
        if (op.op === 'write') lastWriteMs = nowMs;
        const isBehind =
          node === 'n3' && op.op === 'read' && nowMs > 2000 && nowMs - lastWriteMs < lagMs;
        return apply(isBehind ? new Map<unknown, Json>() : primary, op);
      },
    },
    { nemesis: 'none', time: '3s' },
  );
  expect(valid).toBe('invalid');
  expect(/diverged replicas: .* null on n3/.test(reason)).toBe(isNamed);
});
