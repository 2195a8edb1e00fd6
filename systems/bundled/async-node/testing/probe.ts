import type { NodeEnv } from '../../../../bundled/async-node/env.ts';

/** A function that is sent to a node as text, so it must not use the variables around it. */
export type Probe<Input = never> = (context: ProbeContext, input: Input) => unknown;

export interface ProbeContext {
  readonly env: NodeEnv;
  /** The synchronous functions of `node:fs`, on the same files as `env.fs`. */
  readonly syncFs: typeof import('node:fs');
  /** An object in the node's module. */
  readonly memory: Record<string, unknown>;
  readonly require: ((name: 'ws') => typeof import('ws')) & typeof process.getBuiltinModule;
  /** The bundler replaces this import with the `readable-stream` that dockerode installs. */
  readonly importStream: () => Promise<{ readonly default: typeof import('node:stream') }>;
  readonly hostName: string;
  /** Serves HTTP, and resolves with the origin. */
  readonly serve: (handler: Parameters<NodeEnv['onFetch']>[0]) => Promise<string>;
  /** Functions of the node's file, whose lines a stack trace must name. */
  readonly connectQuietly: () => void;
  readonly fail: () => never;
}
