import type { MessageBlock } from '../../messages/block.ts';
import { addOptions } from './choices.ts';
import { type MessageFilter, createMessagesSource } from './messages-source.ts';
import { startStage } from './stage.ts';

/** Starts the page's message diagram with index `at`. */
export function startMessages(block: MessageBlock, at: number): void {
  const root = document.querySelector(`[data-stage="messages-${String(at)}"]`);
  if (root === null) return;
  const select = root.querySelector<HTMLSelectElement>('[data-field="messages"]');
  addOptions(select, block.kinds);
  const getFilter = (): MessageFilter => {
    const value = select?.value ?? 'eventful';
    return value === 'all' || value === 'eventful' ? value : Number(value);
  };
  const stage = startStage(root, createMessagesSource(block, getFilter));
  select?.addEventListener('input', () => stage?.refresh());
}
