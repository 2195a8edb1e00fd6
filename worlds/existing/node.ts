import type { Address, Node, Pausable } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { IncarnationStart } from '../../core/cluster/incarnation-start.ts';
import type { FaultActions } from '../../core/system/system.ts';
import { accepts } from '../shared/sockets.ts';
import { pollUntil } from '../shared/wait.ts';

/** The time within which a hook must have started or stopped the node. */
const deadlineMs = 60_000;
const pollIntervalMs = 100;
const connectMs = 1000;

/** Creates a node that dtest knows only by its addresses and controls through hooks. */
export function createExistingNode(
  id: NodeId,
  addresses: Readonly<Record<string, Address>>,
  actions: FaultActions,
): Node | (Node & Pausable) {
  const isRunning = (): Promise<boolean> => isListening(Object.values(addresses));
  const waitForRunning = async (isWanted: boolean): Promise<void> => {
    const isDone = async () => (await isRunning()) === isWanted;
    if (await pollUntil(isDone, deadlineMs, pollIntervalMs)) return;
    const state = isWanted ? 'to listen' : 'to stop listening';
    throw new Error(
      `expected ${id} ${state} within ${deadlineMs / 1000} s of its hook, but it did not`,
    );
  };
  let latestStart: IncarnationStart | undefined;
  const node: Node = {
    id,
    addresses,
    async start() {
      if (await isRunning()) return;
      latestStart = new IncarnationStart('restart');
      await callHook('start', actions.start, node);
      await waitForRunning(true);
    },
    async kill() {
      await callHook('kill', actions.kill, node);
      await waitForRunning(false);
    },
    isRunning,
    getStart: () => latestStart,
    logs: () => Promise.resolve(''),
  };
  const { pause, resume } = actions;
  if (pause === undefined || resume === undefined) return node;
  return Object.assign(node, { pause: () => pause(node), resume: () => resume(node) });
}

function callHook(name: string, hook: FaultActions['kill'], node: Node): Promise<void> {
  if (hook !== undefined) return hook(node);
  return Promise.reject(new Error(`expected a command to ${name} ${node.id}, got none`));
}

async function isListening(addresses: readonly Address[]): Promise<boolean> {
  const found = await Promise.all(
    addresses.map((address) => accepts(address, AbortSignal.timeout(connectMs))),
  );
  return found.every((each) => each);
}
