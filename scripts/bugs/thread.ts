import { parentPort } from 'node:worker_threads';
import { type SearchResult, type SearchLimits, type BugSearch, runSearch } from './search.ts';

/** A task for a worker thread, which handles one at a time. */
export interface SearchTask {
  readonly search: BugSearch;
  readonly bounds: SearchLimits;
  readonly earlier: SearchResult | undefined;
}

export type SearchResponse =
  | { readonly kind: 'bag'; readonly bag: SearchResult }
  | { readonly kind: 'error'; readonly stack: string };

parentPort?.on('message', ({ search, bounds, earlier }: SearchTask) => {
  runSearch(search, bounds, earlier).then(
    (bag) => post({ kind: 'bag', bag }),
    (error: unknown) =>
      post({ kind: 'error', stack: error instanceof Error ? (error.stack ?? '') : String(error) }),
  );
});

function post(answer: SearchResponse): void {
  parentPort?.postMessage(answer);
}
