import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';

/** Prefers /var/tmp, because /tmp may be in memory, where fsync is free. */
export function findTemporaryRoot(): string {
  if (process.env.TMPDIR) return tmpdir();
  try {
    accessSync('/var/tmp', constants.W_OK);
    return '/var/tmp';
  } catch {
    return tmpdir();
  }
}
