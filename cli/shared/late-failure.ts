import type { Outcome } from '../../core/verdict/exit-codes.ts';

let revoke: ((outcome: Outcome) => Promise<void>) | undefined;

/** Takes the function that corrects the files of a command that has published a pass. */
export function onLateFailure(listener: typeof revoke): void {
  revoke = listener;
}

/** Tells the command that it ends with this outcome, whatever it has published. */
export async function reportLateFailure(outcome: Outcome): Promise<void> {
  await revoke?.(outcome);
}
