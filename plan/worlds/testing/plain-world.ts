// The smallest useful world: child processes that can be killed and paused, on links that it cannot cut.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { WorldName } from '../../../core/cluster/cluster.ts';
import type { CreateWorld } from '../../../core/cluster/world.ts';
import type { FaultNode } from '../../../core/faults/fault-cluster.ts';
import { packageRoot } from '../../../core/host/package-root.ts';
import { reservePorts } from '../../../worlds/local/ports.ts';

const name = 'plain' as WorldName;

export const createWorld: CreateWorld = () => ({
  name,
  unavailable: () => Promise.resolve(null),
  clean: () => Promise.resolve([]),
  async start({ runId, nodes: ids, system: { launch }, settings, workDir }) {
    const block = await reservePorts(ids.length * launch.ports.length);
    const ports = [...block.ports];
    const host = '127.0.0.1';
    const takePorts = () =>
      Object.fromEntries(launch.ports.map((each) => [each.name, { host, port: ports.pop()! }]));
    const peers = Object.fromEntries(ids.map((id) => [id, takePorts()]));
    const common = {
      cluster: runId,
      nodes: ids,
      host,
      peers,
      packageRoot,
      nodeBinary: process.execPath,
    };
    const nodes = ids.map((id) => {
      const place = { ...common, id, listen: peers[id]!, dataDir: join(workDir, id) };
      mkdirSync(place.dataDir, { recursive: true });
      return { id, addresses: place.listen, ...controlProcess(launch.command(place, settings)) };
    });
    await Promise.all(nodes.map((node) => node.start()));
    return {
      world: name,
      nodes,
      facts: {},
      network: {
        apply: () => Promise.reject(new Error('it cannot cut links')),
        dropped: () => Promise.resolve(null),
      },
      async [Symbol.asyncDispose]() {
        await Promise.all(nodes.map((node) => node.kill()));
        await block[Symbol.asyncDispose]();
      },
    };
  },
});

function controlProcess([program = '', ...words]: readonly string[]): Omit<
  FaultNode,
  'id' | 'addresses'
> {
  let child: ChildProcess | undefined;
  const signal = (sent: NodeJS.Signals) => Promise.resolve(void child?.kill(sent));
  return {
    async start() {
      if (child !== undefined) return;
      child = spawn(program, words, { stdio: 'ignore' }).on('exit', () => (child = undefined));
      await once(child, 'spawn');
    },
    async kill() {
      if (child !== undefined) await Promise.all([once(child, 'exit'), signal('SIGKILL')]);
    },
    pause: () => signal('SIGSTOP'),
    resume: () => signal('SIGCONT'),
    isRunning: () => Promise.resolve(child !== undefined),
    logs: () => Promise.resolve(''),
  };
}
