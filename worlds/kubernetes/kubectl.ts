import type { Readable, Writable } from 'node:stream';
import { execa } from 'execa';
import { getOs } from '../../core/host/platform.ts';
import { killAfterExit } from '../../core/host/watchdog.ts';
import { readPreferences } from './kuberc.ts';

/** The user's kubectl, bound to one context and one namespace. */
export interface Kubectl {
  readonly context: string;
  readonly namespace: string;
  /** Resolves with the command's output. Rejects with a `KubectlError` if it fails. */
  run(args: readonly string[], options?: RunOptions): Promise<string>;
  /** Starts a command that runs until it is stopped, such as `exec` or `logs --follow`. */
  spawn(args: readonly string[]): KubectlProcess;
}

interface RunOptions {
  readonly input?: string;
  /** Default: 60 s. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export interface KubectlProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves when the command has ended, with the end of its error output. Never rejects. */
  readonly ended: Promise<string>;
  stop(): void;
}

/** A failed kubectl command. `detail` is kubectl's own message. */
export class KubectlError extends Error {
  readonly detail: string;

  constructor(args: readonly string[], detail: string) {
    super(`kubectl ${args.slice(0, 2).join(' ')} failed: ${detail}`);
    this.detail = detail;
  }
}

const defaultTimeoutMs = 60_000;
const maxErrorLength = 4000;

/**
 * Every call names the context and the namespace, so that `kubectl config use-context` in another
 * terminal cannot redirect a run. A later `--namespace` among the arguments takes precedence.
 */
export function createKubectl(context: string, namespace: string): Kubectl {
  if (context === '') throw new Error('expected the name of a kubectl context, got an empty one');
  const scope = [`--context=${context}`, `--namespace=${namespace}`];
  const { env, deleteFlags } = readPreferences();
  // In its own process group, kubectl does not receive the Ctrl-C after which dtest still needs it.
  const common = { reject: false, env, detached: getOs() !== 'win32' } as const;
  return {
    context,
    namespace,
    async run(args, { input = '', timeoutMs = defaultTimeoutMs, signal } = {}) {
      const flags = args[0] === 'delete' ? deleteFlags : [];
      const result = await execa('kubectl', [...scope, ...args, ...flags], {
        ...common,
        input,
        timeout: timeoutMs,
        ...(signal === undefined ? {} : { cancelSignal: signal }),
      });
      if (!result.failed) return result.stdout;
      signal?.throwIfAborted();
      if (result.code === 'ENOENT') {
        throw new KubectlError(args, 'kubectl is not on the PATH; install it');
      }
      const fallback = result.timedOut
        ? `no response within ${timeoutMs / 1000} s`
        : (result.shortMessage ?? '');
      throw new KubectlError(args, result.stderr.trim().slice(-maxErrorLength) || fallback);
    },
    spawn(args) {
      const child = execa('kubectl', [...scope, ...args], { ...common, buffer: false });
      killAfterExit(child.nodeChildProcess);
      let errors = '';
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        errors = (errors + text).slice(-maxErrorLength);
      });
      // A write after the command has ended fails, which `ended` already reports.
      child.stdin.on('error', () => undefined);
      return {
        stdin: child.stdin,
        stdout: child.stdout,
        ended: child.then(() => errors.trim()),
        stop: () => void child.kill('SIGKILL'),
      };
    },
  };
}
