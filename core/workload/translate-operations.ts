import type { Op, Outcome } from '../history/event.ts';
import type { Client, Driver } from '../system/system.ts';

/**
 * Returns a `connect` whose clients perform each operation as exactly one operation of the driver's
 * client. A timeout names the original operation, so that the runner can listen for its response.
 */
export function translateOperations(
  driver: Driver,
  invoke: (client: Client, op: Op) => Promise<Outcome>,
): Driver['connect'] {
  return async (node, options) => {
    const { onTimeout } = options;
    let current: Op;
    const client = await driver.connect(node, {
      ...options,
      ...(onTimeout && { onTimeout: (timeout) => onTimeout({ ...timeout, op: current }) }),
    });
    return {
      invoke(op) {
        current = op;
        return invoke(client, op);
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  };
}
