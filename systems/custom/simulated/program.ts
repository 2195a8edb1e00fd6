// Starts the clients' programs in the simulator.
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { type ProgramClient, findGoCommand } from '../clients/program.ts';
import type { ProcessEvents, ProcessHandle } from '../clients/subprocess.ts';

/** Starts a process of a `program()` client. */
export function startVirtualProcess(
  network: VirtualNetwork,
  client: ProgramClient,
  events: ProcessEvents,
): ProcessHandle {
  const [program, ...args] = client.command;
  const process = network.startProgram(findGoCommand(client) ?? { program, args }, {
    output: events.output,
    exit: (code) => events.end(`${client.command.join(' ')} ended (${code})`),
  });
  return { write: (text) => process.write(Buffer.from(text)), kill: () => process.kill() };
}

/**
 * Returns the environment variables whose names occur in the user's code or command. It would fail
 * without them, and any other variable would make a seed depend on the shell.
 */
export function selectNamedVariables(code: string): Record<string, string> {
  const words = new Set(code.match(/\b[a-z]\w+/gi));
  const names = Object.keys(process.env).filter((name) => words.has(name));
  return Object.fromEntries(names.sort().map((name) => [name, process.env[name] ?? '']));
}
