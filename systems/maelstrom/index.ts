import type { Node } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type Exchange, supportsExchange } from '../../core/system/exchange.ts';
import type { System } from '../../core/system/system.ts';
import { createLaunch, createTraits } from '../../core/system/defaults.ts';
import { parseCommand } from '../custom/commands.ts';
import { createMaelstromClient } from './client.ts';
import { type Router, createRouter } from './router.ts';
import { maelstromSettings } from './settings.ts';
import { operations } from './operations.ts';

/** The prefix of a `--system` value that names a Maelstrom program. */
export const maelstromPrefix = 'maelstrom:';

/**
 * Creates a system from a Maelstrom program: one process per node, which exchanges JSON lines on
 * its standard streams. `name` is the full `--system` value, so that a saved run can load it again.
 */
export function createMaelstromSystem(name: string): System {
  const command = parseCommand(name.slice(maelstromPrefix.length));
  const [program = ''] = command;
  if (program === '') {
    throw new Error(
      `expected the command that starts a node after ${maelstromPrefix}, as in '${maelstromPrefix}python3 echo.py', got none`,
    );
  }
  const workloads = new WeakMap<Router, string>();
  return {
    name,
    summary: `A program that speaks Maelstrom's protocol: ${command.join(' ')}.`,
    driver: {
      operations,
      dialect: 'maelstrom',
      async setup([first], workload) {
        if (first === undefined || workload === undefined) return;
        const router = getRouter(first);
        workloads.set(router, workload.name);
        if (workload.operations.includes('broadcast')) await router.introduce();
      },
      connect(node, { timeoutMs, clock }) {
        const router = getRouter(node);
        const workload = workloads.get(router);
        if (workload === undefined) {
          throw new Error('expected a workload, which defines the requests to a node');
        }
        const caller = router.dial(clock);
        return Promise.resolve(
          createMaelstromClient({ caller, node: node.id, workload, timeoutMs }),
        );
      },
      inspect(node) {
        if (getRouter(node).isReady(node.id)) {
          return Promise.resolve({ id: node.id, role: 'equal', term: 0 });
        }
        return Promise.reject(new Error(`${node.id} is not ready`));
      },
    },
    settings: maelstromSettings,
    constraints: {
      checkWorld: (world) =>
        worldTraits[world].relaysStreams
          ? null
          : 'its nodes communicate on their standard streams, which only the local world supports',
      violatedAssumption: (fault) => violatedAssumptions[fault] ?? null,
    },
    traits: createTraits(),
    launch: createLaunch({
      ports: [],
      image: { kind: 'packages', packages: [] },
      command: () => command,
      cwd: process.cwd(),
      ...(program.includes('/') ? {} : { program: { name: program, remedy } }),
      exchange: (options) => {
        const router = createRouter(options);
        routers.set(router, router);
        return router;
      },
    }),
  };
}

const remedy = 'Install it, or give the path of the program, as in maelstrom:./node.py.';

/** Faults that violate the assumptions of Maelstrom programs, with the reason. */
const violatedAssumptions: Readonly<Record<string, string>> = {
  kill: 'nodes that may keep all in memory were killed',
  membership: 'members changed',
  transfer: 'the leader changed',
};

/** The routers of all clusters, which a node knows only as its exchange. */
const routers = new WeakMap<Exchange, Router>();

function getRouter(node: Node): Router {
  const router = supportsExchange(node) ? routers.get(node.exchange) : undefined;
  if (router !== undefined) return router;
  throw new Error(`expected ${node.id} to communicate on its standard streams, but it does not`);
}
