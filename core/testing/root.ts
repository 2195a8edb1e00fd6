import { it } from 'vitest';
import { isLinux } from '../host/platform.ts';

export const isRoot = isLinux() && process.getuid?.() === 0;

/**
 * Defines a test that is skipped unless it runs as root. CI runs the Docker tests as an unprivileged
 * user, and then as root those whose titles end like this.
 */
export function itAsRoot(title: string, test: () => Promise<void>, isPossible = true): void {
  it.runIf(isRoot && isPossible)(`${title} (needs root)`, test);
}
