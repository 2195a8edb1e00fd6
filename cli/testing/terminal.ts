// cspell:words ptmx
import { closeSync, openSync } from 'node:fs';

/** The options of a subprocess whose user can press Ctrl-C. Its output still goes to pipes. */
export interface TerminalOptions {
  readonly stdin: 3;
  readonly env: { readonly CI: string };
}

/** Opens a pseudoterminal. Without one, dtest takes SIGINT for the cancellation of a job. */
export function openTerminal(): Disposable & { readonly options: TerminalOptions } {
  const fd = openSync('/dev/ptmx', 'r+');
  return {
    // The types of execa allow only small descriptors.
    options: { stdin: fd as 3, env: { CI: '' } },
    [Symbol.dispose]: () => closeSync(fd),
  };
}
