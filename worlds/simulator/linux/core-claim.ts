import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { procPath } from '../../../core/host/platform.ts';

export interface CoreClaim extends Disposable {
  readonly core: number;
  /** The cores on which the thread may run so far, such as `0-3,8`. */
  readonly allowed: string;
  /** The kernel's ID of this thread. */
  readonly thread: number;
}

/** The position of `processor` in a thread's `stat`, after its name. */
const processorField = 36;

/**
 * Chooses a core that no other simulation on this machine uses, if there is one. A claim is the name
 * of an abstract socket, which the kernel releases however the thread ends. Returns undefined if
 * there is no choice.
 */
export function claimCore(): CoreClaim | undefined {
  if (!existsSync(procPath('thread-self'))) return undefined;
  const stat = readFileSync(procPath('thread-self/stat'), 'utf8');
  const status = readFileSync(procPath('thread-self/status'), 'utf8');
  const allowed = /^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? '';
  const cores = allowed.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
  if (cores.length < 2) return undefined;
  const current = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[processorField]);
  const thread = Number.parseInt(stat);
  for (const core of [current, ...cores]) {
    const server = createServer((socket) => socket.destroy()).on('error', () => undefined);
    server.listen({ path: `\0dtest-core-${core}`, exclusive: true }).unref();
    if (server.listening)
      return { core, allowed, thread, [Symbol.dispose]: () => void server.close() };
  }
  return { core: current, allowed, thread, [Symbol.dispose]: () => undefined };
}
