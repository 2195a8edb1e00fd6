// Runs an async node natively, with the real event loop, timers, sockets and files, so that a failure
// of the simulator can be confirmed without the simulator.
import type { Bundle, Outputs, Platform, Program, Sockets } from '../platform.ts';
import { startProgram } from '../program/program.ts';
import type { Runtime } from '../to-protocol.ts';
import { openRealFiles } from './files.ts';

export interface RealMachine {
  readonly sockets: Sockets;
  /** The directory that the node sees as `/`. It must exist. */
  readonly root: string;
}

export function startRealRuntime(bundle: Bundle, outputs: Outputs, machine: RealMachine): Runtime {
  const platform: Platform = {
    ...outputs,
    sockets: machine.sockets,
    ...openRealFiles(machine.root, refuse),
    requireBuiltin: (name) => process.getBuiltinModule(`node:${name}`),
    refuse,
  };
  let program: Program | undefined;
  // Outside a step, an exception is uncaught, as it would be in the user's own process.
  setImmediate(() => (program = startProgram(platform, bundle)));
  return {
    get program() {
      return program;
    },
    advance(deliver) {
      if (deliver !== undefined) setImmediate(() => deliver(program as Program));
    },
    wakeAt: () => Infinity,
  };
}

function refuse(action: string): never {
  throw new Error(`the node ${action}, which dtest does not support`);
}
