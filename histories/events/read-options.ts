import type { EventSummary } from './loose-event.ts';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import type { Unrecognized } from '../mapping/input-report.ts';
import type { Layout } from '../mapping/layout.ts';
import type { Mapping } from '../mapping/mapping.ts';
import type { Ambiguity } from '../mapping/ambiguity.ts';
import type { DecodeOptions } from '../mapping/record-decoder.ts';
import type { OrderWatch } from './order/order-watch.ts';
import type { HistoryRecord } from '../record.ts';

/**
 * The order of the events: as in the `file` (the default), `arranged` by index or time if the file
 * order is wrong, or by `time`. The last two keep all events in memory.
 */
export type ReadingOrder = 'file' | 'arranged' | 'time';

export interface ReadOptions extends DecodeOptions {
  /** The file's name, for messages. */
  readonly file: string;
  readonly order?: ReadingOrder | undefined;
  /** Checks whether the order of the file can be trusted. If it throws, reading stops. */
  readonly watch?: OrderWatch | undefined;
  /** Called with each guess or omission, such as a last line that a crash truncated. */
  readonly onNote?: ((note: string) => void) | undefined;
  /** Called with missing information that could explain an apparent violation. */
  readonly onDoubt?: ((doubt: string) => void) | undefined;
  /** Called if operations without a client are grouped into processes, whose order then means nothing. */
  readonly onMissingClient?: (() => void) | undefined;
  /**
   * Reads each unknown nemesis operation as the start of a fault, and keeps repeated heals, which may
   * apply to other nodes. Default: such lines are only counted.
   */
  readonly keepsUnknownFaults?: boolean | undefined;
  readonly mapping?: Mapping | undefined;
  /** Replaces the inference of fields. */
  readonly mappingFunction?: MappingFunction | undefined;
  /** Called with each field or value that could change the verdict, at the latest when reading ends. */
  readonly onUnrecognized?: ((unrecognized: Unrecognized) => void) | undefined;
  /** Called with each question that the file leaves open, at the latest when reading ends. */
  readonly onAmbiguity?: ((ambiguity: Ambiguity) => void) | undefined;
  /** Called once with the complete mapping, in formats whose records have named fields. */
  readonly onLayout?: ((layout: Layout) => void) | undefined;
  /** Called with each client record and the events that it became. */
  readonly onRecord?:
    | ((record: HistoryRecord, events: readonly EventSummary[]) => void)
    | undefined;
}
