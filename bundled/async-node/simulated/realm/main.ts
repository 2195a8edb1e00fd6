// The entry point of the code that runs inside each simulated context, before the user's bundle. A new
// context has only the globals of the language, so this directory adds those of Node.js that can be
// deterministic, and refuses the rest.
import type { Bundle, Program } from '../../platform.ts';
import { startProgram } from '../../program/program.ts';
import type { ErrorHandlers, Host } from '../host.ts';
import { allowNew } from './borrow.ts';
import { createBuiltins } from './builtins.ts';
import { installClocks } from './clocks.ts';
import { createEventsModule } from './events.ts';
import { createFiles, createSyncFiles } from './files.ts';
import { installGlobals } from './globals.ts';
import { installProcess } from './process.ts';
import { installTimers } from './timers.ts';

export function install(host: Host): {
  readonly handlers: ErrorHandlers;
  readonly start: (bundle: Bundle) => Program;
} {
  // The realm's own frames must not displace those of the user.
  Error.stackTraceLimit = 20;
  const refuse = (action: string): never => {
    const error = new Error(`the node ${action}, which the simulator does not support`);
    host.refuse(action, error.stack ?? '');
    throw error;
  };
  installGlobals(host, refuse);
  installClocks(host, refuse);
  const Emitter = createEventsModule(host, refuse);
  const handlers = installProcess(host, Emitter, refuse);
  installTimers(host.loop, (error) => {
    if (!handlers.uncaught(error)) host.crash(error);
  });
  for (const members of [globalThis, Buffer, process, Emitter]) allowNew(members);
  const platform = {
    ...host.outputs,
    sockets: host.sockets,
    fs: createFiles(host, refuse),
    syncFs: allowNew(createSyncFiles(host, refuse)),
    requireBuiltin: createBuiltins(host, Emitter, refuse),
    refuse,
  };
  return { handlers, start: (bundle) => startProgram(platform, bundle) };
}
