import type { MessageBlock } from '../../messages/block.ts';
import type { OperationBlock } from '../../operations/block.ts';
import type { ChartDefinition } from '../../charts/definition.ts';
import type { Theme } from '../../charts/theme.ts';

export interface ChartSet {
  readonly charts: readonly ChartDefinition[];
  readonly light: Theme;
  readonly dark: Theme;
}

/** The input of the page's script, embedded as JSON. */
export interface PageData extends ChartSet {
  readonly operations: OperationBlock | null;
  readonly messages: MessageBlock | null;
}
