import { type Profiler, Session } from 'node:inspector/promises';

/** A component and its fraction of the profiled time. */
export type ProfileEntry = readonly [part: string, share: number];

/** Profiles the work, and returns the fraction of time per component, largest first. */
export async function profileByComponent(
  work: () => Promise<unknown>,
): Promise<readonly ProfileEntry[]> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.start');
    await work();
    const { profile } = await session.post('Profiler.stop');
    return tally(profile);
  } finally {
    session.disconnect();
  }
}

type Frame = Pick<Profiler.ProfileNode['callFrame'], 'functionName' | 'url'>;

/** Attributes the samples of a CPU profile to components. */
export function tally({
  nodes,
  samples = [],
  timeDeltas = [],
}: Profiler.Profile): readonly ProfileEntry[] {
  const partOfNode = new Map<number, string>();
  const walk = (node: Profiler.ProfileNode, caller: string): void => {
    const part = findComponent(node.callFrame) ?? caller;
    partOfNode.set(node.id, part);
    for (const child of node.children ?? []) {
      const below = byId.get(child);
      if (below !== undefined) walk(below, part);
    }
  };
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const [root] = nodes;
  if (root !== undefined) walk(root, 'Node.js');
  const times = new Map<string, number>();
  let total = 0;
  for (const [at, sample] of samples.entries()) {
    const part = partOfNode.get(sample) ?? 'Node.js';
    if (part === 'idle') continue;
    const time = timeDeltas[at] ?? 0;
    total += time;
    times.set(part, (times.get(part) ?? 0) + time);
  }
  const shares = [...times].map(([part, time]): ProfileEntry => [
    part,
    total === 0 ? 0 : time / total,
  ]);
  return shares.sort(([, one], [, other]) => other - one);
}

/**
 * Maps source paths to components; the first match wins. Other code, such as a library, is
 * attributed to its nearest matching caller.
 */
const parts: readonly (readonly [RegExp, string])[] = [
  [/\/wire\/frame-payload/, 'encoding'],
  [/\/bundled\/server\/wal\/|\/simulator\/(drive|mounted-disk)/, 'log and disk'],
  [/\/protocols\/.*invariants|\/simulator\/invariant-watch|\/core\/same-data/, 'invariants'],
  [/\/protocols\//, 'protocol'],
  [
    /\/systems\/|\/wire\/resp|\/bundled\/server\/resp\/|\/simulator\/(client-connections|byte-strings)/,
    'clients',
  ],
  [/\/checkers\/|\/runner\/verdict\//, 'checker and figures'],
  [/\/runner\/|\/workloads\/|\/generators\/|\/nemesis\//, 'runner'],
  [/\/bundled\/server\//, 'loop'],
  [/\/simulator\//, 'virtual time and network'],
];

/**
 * Returns the component to which a CPU profile's stack frame is attributed, or undefined if its
 * time counts toward its caller.
 */
export function findComponent({ functionName, url }: Frame): string | undefined {
  if (functionName === '(garbage collector)') return 'garbage collector';
  if (functionName === '(idle)') return 'idle';
  if (/^node:internal\/(timers|process\/task_queues)/.test(url)) return 'Node.js';
  if (url.includes('/node_modules/')) return undefined;
  return parts.find(([pattern]) => pattern.test(url))?.[1];
}
