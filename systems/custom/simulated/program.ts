import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { type ProgramClient, findGoCommand } from '../clients/program.ts';
import type { ProcessEvents, ProcessHandle } from '../clients/subprocess.ts';

/** Starts a process of a `program()` client in the simulator. */
export function startVirtualProcess(
  { startProgram }: VirtualNetwork,
  client: ProgramClient,
  events: ProcessEvents,
): ProcessHandle {
  if (startProgram === undefined)
    throw new Error('expected the simulator to know the client program');
  const [program, ...args] = client.command;
  const process = startProgram(findGoCommand(client) ?? { program, args }, {
    output: events.output,
    exit: (code) => events.end(`${client.command.join(' ')} ended (${code})`),
  });
  return { write: (text) => process.write(Buffer.from(text)), kill: () => process.kill() };
}
