import { assertShape, shapes } from '../../core/options/definitions.ts';
import { isObject } from '../../core/json.ts';
import type { ProtocolStatus } from '../../core/protocol/protocol.ts';
import {
  type SimulatedSystemDefinition,
  synchronous,
  systemFields,
} from '../protocols/custom/define-protocol.ts';
import type { NodeEnv } from './env.ts';

/** A node that is ordinary asynchronous code. Only `name` and `main` are required. */
export interface NodeDefinition<State, Message> extends SimulatedSystemDefinition<State, Message> {
  readonly name: string;
  /**
   * Runs at every start of a node, with freshly loaded modules. It may return a function that describes
   * the node's current state as plain data, for `status`, invariants, coverage points and explanations.
   */
  // oxlint-disable-next-line typescript/no-invalid-void-type -- It need not return anything.
  main(env: NodeEnv<Message>): Promise<(() => State) | void> | (() => State) | void;
  /** Reports a node's role, term and leader. Default: no leader, and every node serves requests. */
  readonly status?: (state: State) => Partial<ProtocolStatus>;
  /**
   * Replaces modules wherever they are imported, by a package or by a path relative to this file. `null`
   * marks a module that is imported but never used.
   */
  readonly modules?: Readonly<Record<string, string | null>>;
  /** Set to `false` to skip the write and read through each node before a run. Default: `true`. */
  readonly baseline?: boolean;
  /**
   * Which unsynced names a power loss in `--world sim` can lose: with `posix`, any whose directory was
   * not synced, and with `ext4`, only the latest ones. Default: `'posix'`.
   */
  readonly fileSystem?: 'ext4' | 'posix';
}

/**
 * Defines an async node for `--system ./this-file.ts`. The same code runs deterministically in the
 * simulator, and natively as local processes and in containers. Throws if the definition is invalid.
 */
export function defineNode<State = unknown, Message = unknown>(
  definition: NodeDefinition<State, Message>,
): NodeDefinition<State, Message> {
  assertShape(definition, 'node', {
    required: { name: shapes.name, main: shapes.function },
    optional: {
      ...systemFields,
      baseline: shapes.boolean,
      fileSystem: {
        expected: "'ext4' or 'posix'",
        matches: (value) => value === 'ext4' || value === 'posix',
      },
      status: synchronous,
      modules: {
        expected: 'an object of paths, package names and nulls',
        matches: (value) =>
          isObject(value) &&
          Object.values(value).every((each) => each === null || shapes.name.matches(each)),
      },
    },
  });
  return definition;
}

export function isNodeDefinition(value: unknown): value is NodeDefinition<unknown, unknown> {
  return isObject(value) && 'main' in value;
}
