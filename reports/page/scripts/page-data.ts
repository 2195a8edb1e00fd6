import type { MessageBlock } from '../../messages/block.ts';
import type { OperationBlock } from '../../operations/block.ts';
import type { ChartSet } from './charts.ts';

/** The input of the page's script, embedded as JSON. */
export interface PageData extends ChartSet {
  readonly operations: OperationBlock | null;
  readonly messages: MessageBlock | null;
}
