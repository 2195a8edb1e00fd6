import { type HistoryEvent, isFaultEvent } from './event.ts';
import type { History } from './history.ts';
import { filterHistory } from './read-history.ts';

/** The clients of a run. A plan is one. */
export interface ClientCounts {
  readonly concurrency: number;
  readonly echoClients?: number | undefined;
}

/** Whether a worker, or one of its processes, sends only echo reads in the main phase. */
export function isEchoClient(
  process: number,
  { concurrency, echoClients = 0 }: ClientCounts,
): boolean {
  return process % concurrency >= concurrency - echoClients;
}

/** Returns a history for latency and throughput. Echo reads are checked, but are no part of the load. */
export function removeEchoReads(history: History, clients: ClientCounts | undefined): History {
  if (clients?.echoClients === undefined) return history;
  const isEchoRead = (event: HistoryEvent): boolean =>
    !isFaultEvent(event) && event.stage === undefined && isEchoClient(event.process, clients);
  return filterHistory(history, (event) => !isEchoRead(event));
}
