import type Docker from 'dockerode';
import { PassThrough } from 'node:stream';
import {
  type Session,
  type Shell,
  createSession,
  scriptTimeoutMs,
  timeoutError,
} from '../worlds/links/shell.ts';
import { withDeadline } from '../worlds/shared/wait.ts';

/**
 * Creates a persistent shell in a container, which saves 60 ms per script. It connects on first use,
 * and reconnects after a lost connection.
 */
export function createShell(
  container: Docker.Container,
  name: string,
  timeoutMs = scriptTimeoutMs,
): Shell {
  let session: Promise<Session> | undefined;
  return {
    timeoutMs,
    run: async (script) => {
      session ??= openSession(container, name, timeoutMs);
      const current = session;
      try {
        return await (await current).run(script);
      } catch (error) {
        const alive = await current.then(
          (opened) => opened.alive(),
          () => false,
        );
        if (!alive && session === current) session = undefined;
        throw error;
      }
    },
    close: () => {
      session?.then(
        (opened) => opened.close(),
        () => undefined,
      );
      session = undefined;
    },
  };
}

function openSession(
  container: Docker.Container,
  name: string,
  timeoutMs: number,
): Promise<Session> {
  const opening = openStream(container, name, timeoutMs);
  return withDeadline(opening, timeoutMs, () => {
    opening.then(
      (opened) => opened.close(),
      () => undefined,
    );
    return timeoutError(name, 'opening the shell', timeoutMs);
  });
}

async function openStream(
  container: Docker.Container,
  name: string,
  timeoutMs: number,
): Promise<Session> {
  const exec = await container.exec({
    Cmd: ['bash', '--norc', '--noprofile'],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true });
  const stdout = new PassThrough();
  (container.modem as Docker['modem']).demuxStream(stream, stdout, stdout);
  return createSession(stream, stdout, name, timeoutMs);
}
