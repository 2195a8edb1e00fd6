import { parentPort } from 'node:worker_threads';
import { type SearchResult, type SearchLimits, type BugSearch, runSearch } from './search.ts';

/** A task for a worker thread, which handles one at a time. */
export interface SearchTask {
  readonly search: BugSearch;
  readonly limits: SearchLimits;
  readonly earlier: SearchResult | undefined;
}

// If a search rejects, the thread ends with that error.
parentPort?.on('message', ({ search, limits, earlier }: SearchTask) => {
  void runSearch(search, limits, earlier).then((result) => parentPort?.postMessage(result));
});
