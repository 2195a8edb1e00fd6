import { StringDecoder } from 'node:string_decoder';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import type { LogChunk } from '../core/cluster/incarnation.ts';
import { readFrames } from './demultiplex.ts';
import { dataDir } from './node-config.ts';

/**
 * Yields the output of a node's containers, merged by time. Each frame begins with a timestamp of
 * fixed width, so frames sort as bytes.
 */
export async function* streamOutput(
  containers: readonly Docker.Container[],
): AsyncGenerator<string> {
  const heads: { readonly frame: Buffer; readonly rest: AsyncIterator<Buffer> }[] = [];
  const advance = async (rest: AsyncIterator<Buffer>): Promise<void> => {
    const next = await rest.next();
    if (next.done !== true) heads.push({ frame: next.value, rest });
    heads.sort((one, other) => one.frame.compare(other.frame));
  };
  for (const container of containers) await advance(readFrames(await openOutput(container)));
  for (let head = heads.shift(); head !== undefined; head = heads.shift()) {
    yield head.frame.toString('utf8', head.frame.indexOf(' ') + 1);
    await advance(head.rest);
  }
}

/** `container.logs` would hold the whole log in memory. */
async function openOutput(container: Docker.Container): Promise<AsyncIterable<Buffer>> {
  const modem = container.modem as Docker['modem'];
  return (await promisify(modem.dial.bind(modem))({
    path: `/containers/${container.id}/logs?`,
    method: 'GET',
    isStream: true,
    statusCodes: { 200: true },
    options: { stdout: true, stderr: true, timestamps: true },
  })) as AsyncIterable<Buffer>;
}

/** Yields the log files of a running container, each under a header as `tail` prints it. */
export async function* streamFileLogs(
  container: Docker.Container,
  patterns: readonly string[],
): AsyncGenerator<LogChunk> {
  for (const pattern of patterns) {
    const escaped = pattern.replaceAll(/[^\w./*?[\]-]/g, '\\$&');
    const print = 'echo "==> $file <=="; cat < "$file"; echo';
    const exec = await container.exec({
      Cmd: ['sh', '-ec', `for file in ${escaped}; do if [ -f "$file" ]; then ${print}; fi; done`],
      WorkingDir: dataDir,
      AttachStdout: true,
    });
    const decoder = new StringDecoder();
    for await (const frame of readFrames(await exec.start({}))) {
      yield { matched: pattern };
      yield decoder.write(frame);
    }
    const { ExitCode: code } = await exec.inspect();
    if (code !== 0) {
      throw new Error(`expected sh and cat to read ${pattern}, got exit code ${String(code)}`);
    }
  }
}
