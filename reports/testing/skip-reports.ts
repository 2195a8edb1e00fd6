import { beforeAll } from 'vitest';

/**
 * Leaves out the reports of runs in this process until disposal. Drawing takes much of a short
 * run's CPU time, and stalls the clients of concurrent runs.
 */
export async function skipReports(): Promise<Disposable> {
  const { reporters } = await import('../index.ts');
  const all = { ...reporters };
  for (const name of Object.keys(all)) Reflect.deleteProperty(reporters, name);
  return { [Symbol.dispose]: () => void Object.assign(reporters, all) };
}

/** Leaves out the reports in all tests of the calling file. */
export function skipReportsInFile(): void {
  beforeAll(async () => {
    const skipped = await skipReports();
    return () => skipped[Symbol.dispose]();
  });
}
