import type { Op, Outcome } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Protocol } from '../../core/protocol/protocol.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { ConnectOptions, Driver, System } from '../../core/system/system.ts';

export const timeout: Outcome = { phase: 'info', reason: 'timeout', error: 'no reply' };

interface Request extends ConnectOptions {
  readonly node: NodeId;
  readonly op: Op;
  /** Passes the operation to the real client. */
  readonly send: () => Promise<Outcome>;
}

/** Returns a change to a system that routes every operation of its clients through a function. */
export function interceptRequests(intercept: (request: Request) => Promise<Outcome>) {
  return (system: System): System => {
    const connect: Driver['connect'] = async (node, options) => {
      const client = await system.driver.connect(node, options);
      return {
        invoke: (op) => intercept({ ...options, node: node.id, op, send: () => client.invoke(op) }),
        [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
      };
    };
    return { ...system, driver: { ...system.driver, connect } };
  };
}

type AnyProtocol = Protocol<unknown, unknown>;

/** Returns a change to a simulated system that replaces some functions of its protocol. */
export function overrideProtocol(override: (protocol: AnyProtocol) => Partial<AnyProtocol>) {
  return (system: System): System => {
    const createProtocol = (settings: Settings): AnyProtocol => {
      const protocol = system.simulation?.createProtocol?.(settings);
      if (protocol === undefined) throw new Error(`expected ${system.name} to have a protocol`);
      return { ...protocol, ...override(protocol) };
    };
    return { ...system, simulation: { ...system.simulation, createProtocol } };
  };
}
