import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../core/entry-point.ts';
import type { SearchResult, SearchLimits, BugSearch } from './search.ts';
import type { SearchTask } from './thread.ts';

export interface RunSearchesOptions {
  readonly limits: SearchLimits;
  readonly workers: number;
  readonly onResult: (result: SearchResult) => void;
  /** Returns the earlier result of a search, from which it continues. */
  readonly earlier: (search: BugSearch) => SearchResult | undefined;
}

/**
 * Runs all searches on worker threads, and reports each as it finishes. Returns the results in
 * input order. Rejects with the name of a search that throws.
 */
export async function runSearches(
  searches: readonly BugSearch[],
  { limits, workers, onResult, earlier }: RunSearchesOptions,
): Promise<readonly SearchResult[]> {
  const results = new Map<BugSearch, SearchResult>();
  const left = searches.values();
  const runWorker = async (): Promise<void> => {
    const worker = new Worker(threadUrl('scripts/bugs/thread.ts'));
    try {
      for (const search of left) {
        worker.postMessage({ search, limits, earlier: earlier(search) } satisfies SearchTask);
        const [result] = (await once(worker, 'message').catch((cause: unknown) => {
          throw new Error(`the search for ${search.bug ?? 'nothing'} failed`, { cause });
        })) as [SearchResult];
        results.set(search, result);
        onResult(result);
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: workers }, runWorker));
  return searches.flatMap((search) => results.get(search) ?? []);
}
