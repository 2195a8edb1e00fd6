import { walBugs } from '../../bundled/server/wal/bugs/index.ts';
import { listWorldsWith } from '../../core/cluster/world-traits.ts';
import { summarizeStoreState } from '../../bundled/protocols/state-summaries/index.ts';
import { readStoreKey } from '../../bundled/protocols/state-summaries/read-key.ts';
import { type StoreName, stores } from '../../bundled/protocols/index.ts';
import { storeBehaviorInvariants } from '../../bundled/protocols/behavior/index.ts';
import { storeInvariants } from '../../bundled/protocols/invariants.ts';
import { storeCoveragePoints } from '../../bundled/protocols/coverage-points.ts';
import { selectProtocol } from '../../bundled/protocols/store.ts';
import { clientAddress } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { onOrOff } from '../../core/options/setting-kinds.ts';
import type { Settings } from '../../core/options/settings.ts';
import type {
  CampaignHints,
  Constraints,
  Driver,
  NodeConfig,
  System,
  SystemTraits,
} from '../../core/system/system.ts';
import { transportSetting, defaultTransport } from '../../core/system/transport.ts';
import { messageOf } from '../../core/message-of.ts';
import { createLaunch, createTraits } from '../../core/system/defaults.ts';
import { clientStallSetting, createStallTimer } from '../client-stalls.ts';
import { bugSetting } from '../bug-setting.ts';
import { clientBugs } from '../bugs/client-bugs.ts';
import { buildServerCommand, serverPorts, inspectNode, openNode } from './server-program.ts';
import { administer } from '../resp/administer.ts';
import { createRespClient } from '../resp/client.ts';
import { createRespLoadClient, createSharedRespClient } from '../resp/load-client.ts';
import { operationNames } from '../resp/operations.ts';
import { transactionNames } from '../resp/transactions.ts';
import { scaleDefaults } from './distance-defaults.ts';

export interface BundledOptions
  extends
    Pick<Constraints, 'violatedAssumption'>,
    Pick<SystemTraits, 'defaultNodes' | 'hasUniqueTerms'> {
  /** Default: every key-value operation and transactions. */
  readonly operations?: Driver['operations'];
  /** The name of the system, and of its store in the server's registry. */
  readonly name: StoreName;
  readonly summary: string;
  readonly campaign: CampaignHints;
}

/** Creates a bundled system: a store that runs in the bundled Node.js server and speaks RESP. */
export function createBundledSystem(options: BundledOptions): System {
  const { name, summary, defaultNodes, violatedAssumption = violatesLeases } = options;
  const store = stores[name];
  const bugs = store.hasSessions ? [...store.bugs, ...walBugs, ...clientBugs] : store.bugs;
  return {
    name,
    summary,
    driver: {
      operations: options.operations ?? [...operationNames, ...transactionNames],
      connect: (node, connection) => {
        const { timeoutMs, clock, settings: chosen, name: client } = connection;
        const sessions = chosen[sessionsSetting.name] === 'on';
        return selectClient(chosen)({
          open: (withinMs) => openNode(node, withinMs, client),
          clock,
          timeoutMs,
          sessions,
          nextStallMs: createStallTimer(connection),
        });
      },
      createLoadClient(target, { settings: chosen, hasDistances, ...rest }) {
        if (chosen[sessionsSetting.name] === 'on' || isClientBug(chosen)) return null;
        // A shared connection returns its responses in order.
        const create = hasDistances === true ? createRespLoadClient : createSharedRespClient;
        return create(() => clientAddress(target), rest);
      },
      inspect: inspectNode,
      ...(store.isAdministrable ? { administer: administerNode } : {}),
    },
    constraints: {
      violatedAssumption,
      checkSettings: (chosen, nodes) => validateSettings(name, chosen, nodes),
    },
    bugs,
    simulation: {
      createProtocol: (chosen) => selectProtocol(store, chosen),
      hasImmutableMessages: true,
      invariants: storeInvariants[name],
      behaviorInvariants: storeBehaviorInvariants[name],
      coveragePoints: storeCoveragePoints[name],
      summarizeState: summarizeStoreState[name],
      readKey: readStoreKey[name],
      campaign: options.campaign,
    },
    settings: [
      ...(store.hasSessions ? [sessionsSetting, clientStallSetting] : []),
      ...store.settings,
      { ...transportSetting, worlds: listWorldsWith(({ isOnThisMachine }) => isOnThisMachine) },
      bugSetting(bugs),
    ],
    launch: createLaunch({
      ports: serverPorts,
      image: { kind: 'bundled' },
      usesServerClockAndDisk: true,
      command: (place, chosen) => buildCommand(name, place, chosen),
    }),
    traits: createTraits({
      scaleDefaults: (rttMs) => scaleDefaults(store.settings, rttMs),
      // A planted bug may skip the sync.
      getDurability: ({ bug = 'none' }) => (bug === 'none' ? 'synced' : undefined),
      hasNoLeader: store.hasNoLeader === true,
      hasUniqueTerms: options.hasUniqueTerms ?? false,
      leaderReports: { term: 'election' },
      targetsLeaderFirst: store.hasNoLeader !== true,
      ...(defaultNodes === undefined ? {} : { defaultNodes }),
    }),
  };
}

function violatesLeases(fault: string, { reads }: Settings): string | null {
  return fault === 'clock' && reads === 'lease'
    ? 'clocks are skewed more than leases allow for'
    : null;
}

const administerNode: NonNullable<Driver['administer']> = (node, request, { timeoutMs }) =>
  administer((withinMs) => openNode(node, withinMs), request, timeoutMs);

/** A client-side setting, which is not passed to the nodes. */
const sessionsSetting = onOrOff('sessions', {
  summary:
    'Whether clients use sessions to retry timed-out writes. Each write is applied at most once.',
  default: 'off',
  swarm: ['on', 'off'],
});

function isClientBug({ bug }: Settings): boolean {
  return clientBugs.some(({ name }) => name === bug);
}

/**
 * Returns the client factory, wrapped if a client bug is selected. All other bugs are planted in
 * the nodes.
 */
function selectClient({ bug }: Settings): typeof createRespClient {
  return clientBugs.find(({ name }) => name === bug)?.plant(createRespClient) ?? createRespClient;
}

/** Validates the settings by initializing a node in memory. Returns the error message, or null. */
function validateSettings(
  name: StoreName,
  settings: Settings,
  nodes: readonly NodeId[],
): string | null {
  const [self = 'n1'] = nodes;
  try {
    selectProtocol(stores[name], settings).init({
      self,
      nodes,
      durable: { records: [] },
      seed: 0,
      nowMs: 0,
      settings,
    });
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

function buildCommand(protocol: string, place: NodeConfig, settings: Settings): readonly string[] {
  const {
    [sessionsSetting.name]: _sessions,
    [clientStallSetting.name]: _stalls,
    transport: chosen = '',
    ...nodeSettings
  } = settings;
  const transport = transportSetting.parse(chosen) ?? defaultTransport;
  const config = { protocol, place, settings: nodeSettings, seed: 1 };
  return buildServerCommand(
    'main',
    transport === defaultTransport ? config : { ...config, transport },
  );
}
