import { expect, it } from 'vitest';
import { measureCheck } from './measure.ts';

const history = { kind: 'register', operations: 200, clients: 3, seed: 5 } as const;

it('checks a generated history in a new process and reports the cost', async () => {
  const measurement = await measureCheck({ ...history, mutation: 'stale-read' });
  expect(measurement).toMatchObject({ valid: 'invalid', algorithms: 'unique-register' });
  expect(measurement.cpuMs).toBeGreaterThan(0);
  expect(measurement.peakMb).toBeGreaterThanOrEqual(0);
});

it('reports why the process failed', async () => {
  await expect(measureCheck({ ...history, mutation: 'fifo' })).rejects.toThrow(
    'expected a place for the mutation fifo',
  );
});
