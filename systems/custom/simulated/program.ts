import { StringDecoder } from 'node:string_decoder';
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
  const createStream = () => ({ decoder: new StringDecoder(), rest: '' });
  const streams = { 1: createStream(), 2: createStream() };
  const [program, ...args] = client.command;
  const process = startProgram(findGoCommand(client) ?? { program, args }, {
    output(bytes, fd) {
      const stream = streams[fd];
      const lines = (stream.rest + stream.decoder.write(bytes)).split(/\r?\n/);
      stream.rest = lines.pop() ?? '';
      for (const line of lines) events.line(line, fd);
    },
    exit: (code) => events.end(`${client.command.join(' ')} ended (${code})`),
  });
  return { write: (text) => process.write(Buffer.from(text)), kill: () => process.kill() };
}
