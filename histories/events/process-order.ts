import type { OpEvent } from '../../core/history/event.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { ProcessMap } from './process-map.ts';

/** The fields of an event that are needed to validate its order within a process. */
export type Step = Pick<OpEvent, 'process' | 'phase' | 'op'>;

/**
 * Throws `BadInput` if a process invokes an operation while another is open, or completes one that
 * it did not invoke.
 */
export type ProcessOrder = (step: Step, where: SourceLocation) => void;

/**
 * Creates a validator that takes the events of a history in order and checks that each process is
 * sequential.
 */
export function createProcessOrder(): ProcessOrder {
  const open = new ProcessMap<string>();
  return ({ process, phase, op }, where) => {
    const begun = open.get(process);
    if (phase === 'invoke') {
      if (begun !== undefined) {
        throw new BadInput(
          where,
          `the completion of the open operation of process ${process}`,
          `invoke ${op}`,
        );
      }
      open.set(process, op);
      return;
    }
    if (begun === undefined) {
      throw new BadInput(where, `an invocation by process ${process} first`, `${phase} ${op}`);
    }
    if (begun !== op) {
      throw new BadInput(
        where,
        `the end of the ${begun} that process ${process} began`,
        `${phase} ${op}`,
      );
    }
    open.delete(process);
  };
}
