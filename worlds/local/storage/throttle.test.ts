import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { formatWriteLimit, tryThrottle } from './throttle.ts';

it.each([
  [1, 1, '1'],
  [1, null, '0'],
  [2, 1, 'wiops=2'],
  [2, 5, 'wiops=5'],
  [2, null, 'wiops=max'],
] as const)(
  'cgroup v%i accepts the limit for %s writes per second',
  (version, perSecond, limit) => {
    expect(formatWriteLimit(version, perSecond).limit).toBe(limit);
  },
);

it('a missing I/O controller is reported with the remedy', async () => {
  const trial = tryThrottle(() => writeFile('/dev/null/io.max', ''), '/dev/loop9');
  await expect(trial).rejects.toThrow(
    /cannot throttle \/dev\/loop9 .* Enable the cgroup controller/,
  );
});
