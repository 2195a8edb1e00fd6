// Runs a client of functions in the simulator. The functions may use any socket, timer or package, so
// they run in a simulated Node.js process that loads the system file again. The hooks run there too,
// because they share variables with the client, such as a token from `setup`.
import { entryUrl } from '../../../core/entry-point.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import type { Json } from '../../../core/json.ts';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import type { SourceFile } from '../../../core/system/system.ts';
import type { ClientFunctions } from '../clients/client-functions.ts';
import { createDeadline } from '../deadline.ts';
import type { SystemDefinition } from '../definition.ts';
import type { NemesisContext } from '../faults/nemesis-context.ts';
import { runGuarded } from '../guarded.ts';
import { getLoadedSource } from '../import-file.ts';
import { formatError } from '../outcomes.ts';
import { secret } from '../secret.ts';
import { getOwner } from '../stray-errors.ts';
import { getSimulatedHook, trackRequest } from './hooks.ts';
import { type CallOptions, type Channel, asListener } from './process/channel.ts';
import type { FunctionMethod, HookPath } from './process/functions-main.ts';
import type { SystemSource } from './process/import-system.ts';
import { startNodeProcess } from './process/start.ts';
import { selectNamedVariables } from './program.ts';

type Definition = SystemDefinition<unknown>;

const loadTimeoutMs = 60_000;
const nodeHooks = ['afterStart', 'ready', 'leader'];
/** The hooks whose results dtest reads. */
const reportingHooks: readonly unknown[] = ['leader', 'inject', 'heal'];

/** Whether a definition has a client that consists of functions. */
export function hasFunctionClient({ client }: Definition): boolean {
  return !('kind' in client) && Object.keys(client).length > 0;
}

/** Returns undefined unless the definition has such a client, and a file from which a process can load it. */
export function createSimulatedFunctions(
  definition: Definition,
  file: SourceFile | undefined,
): SimulatedFunctions | undefined {
  return file && hasFunctionClient(definition) ? new SimulatedFunctions(file.path) : undefined;
}

/** The functions of one system file. Each simulation has its own process for them. */
export class SimulatedFunctions {
  readonly #path: string;
  readonly #channels = new WeakMap<VirtualNetwork, Channel>();

  constructor(path: string) {
    this.#path = path;
  }

  /** Starts the process, and waits until it has loaded the file. No function can run before. */
  async start(network: VirtualNetwork): Promise<void> {
    const { url, modules, scripts } = getLoadedSource(this.#path);
    const code = [...Object.values(modules), ...scripts.map((path) => readTextFile(path))];
    const source: SystemSource = {
      url,
      modules,
      indexUrl: entryUrl('index.ts').href,
      libraryUrl: entryUrl('systems/custom/simulated/process/library.ts').href,
    };
    const channel = startNodeProcess(network, {
      script: entryUrl('systems/custom/simulated/process/functions-main.ts'),
      purpose: 'runs the functions of the system file',
      environment: selectNamedVariables(code.join('\n')),
      methods: { secret },
    });
    using deadline = createDeadline(network.clock, loadTimeoutMs);
    try {
      const load = (): Promise<unknown> => callProcess(channel, 'load', [source]);
      await runGuarded(deadline.signal, load, { network }).result;
    } catch (error) {
      throw new UnsupportedUse(
        `expected ${this.#path} to load in the simulator too, where its functions run, but: ${maskSecrets(formatError(error))}; move that work into \`setup\`, or use --world local`,
      );
    }
    this.#channels.set(network, channel);
  }

  /** Returns stand-ins for the functions of the client. A connection is a number. */
  bindClient(network: VirtualNetwork): ClientFunctions {
    return {
      open: (target) => this.#call(network, 'open', [target]),
      close: (connection) => this.#call(network, 'close', [connection], { isBrief: true }),
      perform: (op, { connection, signal, record }, onKeyRead) => {
        const args = [
          op,
          [connection, signal, asListener(record)],
          onKeyRead && asListener(onKeyRead),
        ];
        return this.#call(network, 'perform', args, { isBrief: true }) as Promise<Json | undefined>;
      },
    };
  }

  /** Returns the definition with hooks that run in the process if their nodes are simulated. */
  placeHooks(definition: Definition): Definition {
    const { roles, membership } = definition;
    const placedRoles = Object.entries(roles ?? {}).map(
      ([name, role]) => [name, this.#placeFields(role, ['roles', name], nodeHooks)] as const,
    );
    return {
      ...this.#placeFields(definition, [], [...nodeHooks, 'setup', 'transfer']),
      ...(roles && { roles: Object.fromEntries(placedRoles) }),
      ...(membership && {
        membership: this.#placeFields(membership, ['membership'], ['remove', 'add']),
      }),
    };
  }

  /** Returns a function that calls the hook, or in a simulation its copy at this path. */
  placeHook<Args extends readonly unknown[]>(
    path: HookPath,
    hook: (...args: Args) => unknown,
  ): (...args: Args) => unknown {
    return (...args) => {
      const simulated = getSimulatedHook();
      if (simulated === undefined) return hook(...args);
      const { network, signal } = simulated;
      const hasResult = reportingHooks.includes(path.at(-1));
      const call = (): Promise<unknown> =>
        this.#call(network, 'callHook', [path, args.map(replaceRngBySeed), hasResult]);
      return trackRequest(runGuarded(signal, call, { network }).result);
    };
  }

  #placeFields<Holder extends object>(
    holder: Holder,
    path: HookPath,
    names: readonly string[],
  ): Holder {
    const placed = Object.entries(holder)
      .filter(([name, value]) => names.includes(name) && typeof value === 'function')
      .map(([name, hook]) => [name, this.placeHook([...path, name], hook as () => unknown)]);
    return { ...holder, ...(Object.fromEntries(placed) as Partial<Holder>) };
  }

  #call(
    network: VirtualNetwork,
    method: FunctionMethod,
    args: readonly unknown[],
    options?: CallOptions,
  ): Promise<unknown> {
    const channel = this.#channels.get(network);
    return channel === undefined
      ? Promise.reject(new Error('the simulator has not loaded the system file yet'))
      : callProcess(channel, method, args, options);
  }
}

/** The uncaught errors of the call go to the caller's owner, as they would within one process. */
function callProcess(
  channel: Channel,
  method: FunctionMethod,
  args: readonly unknown[],
  options?: CallOptions,
): Promise<unknown> {
  const owner = getOwner();
  const onStray = asListener((error: unknown) => owner?.onStray(error));
  return channel.call(method, [onStray, ...args], options);
}

function replaceRngBySeed(arg: unknown): unknown {
  const { rng } = arg as Partial<NemesisContext>;
  return rng === undefined ? arg : { ...(arg as NemesisContext), rng: rng.int(0, 2 ** 31) };
}
