import { exitAfterHealing } from '../../api/exit-after-healing.ts';

/** The conventional exit code after SIGINT. */
const interruptedCode = 130;

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Handles termination signals until it is disposed of. The first SIGINT, SIGTERM or SIGHUP aborts
 * the signal, and the command stops in an orderly way. The second one exits as soon as any existing
 * cluster is healed; the watchdog removes what is left.
 */
export function interruptible(onFirst: () => void): Disposable & { readonly signal: AbortSignal } {
  const controller = new AbortController();
  const stop = (): void => {
    if (controller.signal.aborted) {
      exitAfterHealing(interruptedCode, { force: true });
      return;
    }
    controller.abort();
    onFirst();
  };
  for (const name of signals) process.on(name, stop);
  return {
    signal: controller.signal,
    [Symbol.dispose]: () => {
      for (const name of signals) process.off(name, stop);
    },
  };
}
