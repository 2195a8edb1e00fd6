import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { entryUrl } from '../../core/entry-point.ts';
import type { SearchResult, SearchLimits, BugSearch } from './search.ts';
import type { SearchTask, SearchResponse } from './thread.ts';

export interface RunSearchesOptions {
  readonly bounds: SearchLimits;
  readonly workers: number;
  readonly onResult: (bag: SearchResult) => void;
  /** Returns the earlier result of a search, from which it continues. */
  readonly earlier: (search: BugSearch) => SearchResult | undefined;
}

/**
 * Runs all searches on worker threads, and reports each as it finishes. Returns the results in
 * input order. Rejects with the name of a search that throws.
 */
export async function runSearches(
  searches: readonly BugSearch[],
  { bounds, workers, onResult, earlier }: RunSearchesOptions,
): Promise<readonly SearchResult[]> {
  const results = new Map<BugSearch, SearchResult>();
  const left = searches.values();
  const runWorker = async (): Promise<void> => {
    const worker = new Worker(entryUrl('scripts/bugs/thread.ts'));
    try {
      for (const search of left) {
        worker.postMessage({ search, bounds, earlier: earlier(search) } satisfies SearchTask);
        const [answer] = (await once(worker, 'message')) as [SearchResponse];
        if (answer.kind === 'error') {
          throw new Error(`the search for ${search.bug ?? 'nothing'} failed: ${answer.stack}`);
        }
        results.set(search, answer.bag);
        onResult(answer.bag);
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: workers }, runWorker));
  return searches.flatMap((search) => results.get(search) ?? []);
}
