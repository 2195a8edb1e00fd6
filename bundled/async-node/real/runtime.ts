// Runs an async node natively, with the real event loop, timers, sockets and files, so that a failure
// of the simulator can be confirmed without the simulator.
import fs from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { NodeFiles } from '../env.ts';
import type { Bundle, Outputs, Platform, Program, Sockets } from '../platform.ts';
import { startProgram } from '../program/program.ts';
import { refuseOtherMembers } from '../program/refusals.ts';
import type { Runtime } from '../to-protocol.ts';

export interface RealMachine {
  readonly sockets: Sockets;
  /** The directory that the node sees as `/`. It must exist. */
  readonly root: string;
}

export function startRealRuntime(bundle: Bundle, outputs: Outputs, machine: RealMachine): Runtime {
  const platform: Platform = {
    ...outputs,
    sockets: machine.sockets,
    fs: openRealFiles(machine.root),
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

/** The compiler checks that the list is complete. */
const pathArguments: Readonly<Record<keyof NodeFiles, number>> = {
  open: 1,
  readFile: 1,
  writeFile: 1,
  appendFile: 1,
  truncate: 1,
  rename: 2,
  unlink: 1,
  mkdir: 1,
  readdir: 1,
  stat: 1,
  access: 1,
};

/** Returns the real functions, with every path below `root`. */
export function openRealFiles(root: string): NodeFiles {
  const place = (path: unknown): string => join(root, posix.resolve('/', path as string));
  const functions = Object.entries(pathArguments).map(([name, paths]) => {
    const call = fs[name as keyof NodeFiles] as (...args: unknown[]) => Promise<unknown>;
    const placed = async (...args: unknown[]): Promise<unknown> =>
      await call(...args.map((each, at) => (at < paths ? place(each) : each)));
    return [name, placed] as const;
  });
  return refuseOtherMembers(
    Object.fromEntries(functions),
    'fs.promises',
    refuse,
  ) as unknown as NodeFiles;
}
