import { randomBytes } from 'node:crypto';

/**
 * Creates the ID that names a run's processes, containers and keys. It has a random part, because
 * two runs with different results directories may start in the same millisecond.
 */
export function createRunId(...parts: readonly string[]): string {
  const name = [...parts, randomBytes(4).toString('hex')].join('-');
  return name.toLowerCase().replaceAll(/[^a-z0-9-]/g, '-');
}
