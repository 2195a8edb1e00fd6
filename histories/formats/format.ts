import type { HistoryEvent } from '../../core/history/event.ts';
import type { ReadOptions } from '../events/read-options.ts';

/** A history file format. It performs no I/O: the caller opens files and decodes bytes. */
export interface HistoryFormat {
  readonly name: string;
  /** One sentence for help texts. */
  readonly summary: string;
  /** What else a user must know to write the format. */
  readonly details?: readonly string[];
  /** Whether the order of events of different processes is arbitrary. Default: false. */
  readonly lacksRealTime?: boolean;
  /** Whether `read` applies a mapping function to the records. */
  readonly hasRecords?: boolean;
  /** Loads the libraries that `read` needs, so that other formats do not wait for them. */
  readonly load?: () => Promise<void>;
  /**
   * Parses the events of a file incrementally and in order. Throws `BadInput` at the first
   * malformed input. Memory is bounded by the longest line and the number of processes.
   */
  read(chunks: Iterable<string>, options: ReadOptions): Iterable<HistoryEvent>;
}
