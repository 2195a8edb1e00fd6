import type Docker from 'dockerode';
import { buffer } from 'node:stream/consumers';
import { demultiplex } from './demultiplex.ts';

/**
 * Runs a program in a container. Resolves with its output, or rejects with it if the program fails.
 * `user` is `uid:gid`. Default: the container's user.
 */
export async function execute(
  container: Docker.Container,
  command: readonly string[],
  user?: string,
): Promise<string> {
  const exec = await container.exec({
    Cmd: [...command],
    ...(user === undefined ? {} : { User: user }),
    AttachStdout: true,
    AttachStderr: true,
  });
  const output = demultiplex(await buffer(await exec.start({}))).trim();
  const { ExitCode: code } = await exec.inspect();
  if (code === 0) return output;
  throw new Error(
    output || `expected ${command.join(' ')} to exit with code 0, got ${String(code)}`,
  );
}
