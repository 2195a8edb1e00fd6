import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { reservePorts } from '../../../../worlds/local/ports.ts';

/** A temporary Redis server with a password and append-only persistence. */
export interface TestRedis extends AsyncDisposable {
  readonly port: number;
  readonly password: string;
  readonly url: string;
  /** Kills the server and restarts it with its data. */
  restart(): Promise<void>;
}

/**
 * Starts a password-protected `redis-server` for a test, on a free local port with a temporary data
 * directory. Disposing kills it and deletes the directory.
 */
export async function startTestRedis(flags: readonly string[] = []): Promise<TestRedis> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-redis-'));
  const reserved = await reservePorts(1);
  const [port = 0] = reserved.ports;
  const password = 'open sesame';
  const start = async () => {
    const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--dir', directory];
    const more = ['--appendonly', 'yes', '--requirepass', password];
    const server = execa('redis-server', [...args, ...more, ...flags], { reject: false });
    const isReady = new Promise<void>((resolve) => {
      server.stdout.on('data', (text) => {
        if (String(text).includes('Ready to accept')) resolve();
      });
    });
    await Promise.race([isReady, server]);
    // Wrapped in an object, because awaiting the process itself would wait for it to exit.
    return { server };
  };
  let { server } = await start();
  const kill = async (): Promise<void> => {
    server.kill('SIGKILL');
    await server;
  };
  return {
    port,
    password,
    url: `redis://:${encodeURIComponent(password)}@127.0.0.1:${port}`,
    async restart() {
      await kill();
      ({ server } = await start());
    },
    async [Symbol.asyncDispose]() {
      await kill();
      await reserved[Symbol.asyncDispose]();
      rmSync(directory, { recursive: true });
    },
  };
}
