import { fileURLToPath } from 'node:url';
import { maskSecrets } from '../../../../core/secrets/mask.ts';
import { UnsupportedUse } from '../../../../core/simulation/unsupported-use.ts';
import type { VirtualNetwork } from '../../../../core/simulation/virtual-network.ts';
import { createLineReader } from '../../clients/line-reader.ts';
import { Channel, type Methods, messageMark } from './channel.ts';

export interface NodeProcessOptions {
  /** An entry point that calls `serve`. */
  readonly script: URL;
  /** What the process is for, as in "the process that runs the client". */
  readonly purpose: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly methods?: Methods;
}

const maxQuotedLines = 15;

/** Starts Node.js on the simulated machine of the clients. If it exits, the run ends without a verdict. */
export function startNodeProcess(
  network: VirtualNetwork,
  { script, purpose, environment = {}, methods = {} }: NodeProcessOptions,
): Channel {
  const channel = new Channel({
    write: (line) => child.write(Buffer.from(line)),
    methods,
    canLend: true,
  });
  const lastLines: string[] = [];
  const log = (line: string): void => {
    network.logClientLine(line);
    if (lastLines.push(line) > maxQuotedLines) lastLines.shift();
  };
  const onOutputLine = (line: string): void => {
    const at = line.indexOf(messageMark);
    if (at !== 0) log(at < 0 ? line : line.slice(0, at));
    if (at >= 0) channel.receive(line.slice(at + messageMark.length));
  };
  const readers = { 1: createLineReader(onOutputLine), 2: createLineReader(log) };
  const child = network.startProgram(
    { program: process.execPath, args: [fileURLToPath(script)], environment },
    {
      output: (bytes, fd) => readers[fd](bytes),
      exit(code) {
        const problem = `expected the simulated process that ${purpose} to keep running, but it exited with code ${code}`;
        network.abort(new UnsupportedUse(maskSecrets([problem, ...lastLines].join('\n'))));
      },
    },
  );
  return channel;
}
