import type { OpEvent } from '../../core/history/event.ts';

/**
 * A graph node: a register value, or a gathering point, which is an auxiliary node that stands for
 * several values.
 */
export type NodeId = string | number;

/** An operation of a process. */
interface Access {
  readonly words: string;
  readonly event: OpEvent;
}

/** One value must come before another in the order that `process` sees, or that all see if it is null. */
export type Edge = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly process: number | null;
} & (
  | { readonly kind: 'initial' | 'gathering' }
  /** From a value that a process wrote or read to the gathering point behind it. */
  | { readonly kind: 'gathered'; readonly before: Access }
  /** From a gathering point to what the process did next. */
  | { readonly kind: 'afterAll'; readonly words: string; readonly event: OpEvent }
  /** From what a process did to what it did later. */
  | {
      readonly kind: 'after';
      readonly words: string;
      readonly event: OpEvent;
      readonly before: Access;
    }
);

type Graph = ReadonlyMap<NodeId, readonly Edge[]>;

/**
 * Finds a cycle among the ordering edges that apply to all processes, alone or combined with those
 * of one process. Returns null if there is none, and `unknown` if the step budget runs out.
 */
export function findViolation(
  edges: readonly Edge[],
  budget: { steps: number },
): readonly Edge[] | null | 'unknown' {
  budget.steps -= edges.length;
  if (findCycle(graphOf(edges)) === null) return null;
  const shared = edges.filter(({ process }) => process === null);
  const own = Map.groupBy(
    edges.filter(({ process }) => process !== null),
    ({ process }) => process,
  );
  for (const more of [[], ...own.values()]) {
    budget.steps -= shared.length + more.length;
    if (budget.steps < 0) return 'unknown';
    const cycle = findCycle(graphOf([...shared, ...more]));
    if (cycle !== null) return cycle;
  }
  return null;
}

const graphOf = (edges: readonly Edge[]): Graph => Map.groupBy(edges, ({ from }) => from);

/** Searches depth first, without recursion: a history may be longer than the call stack. */
function findCycle(graph: Graph): readonly Edge[] | null {
  const done = new Set<NodeId>();
  for (const start of graph.keys()) {
    if (done.has(start)) continue;
    const path: Edge[] = [];
    const places = new Map<NodeId, number>([[start, 0]]);
    const stack = [{ name: start, next: 0 }];
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const edge = graph.get(top.name)?.[top.next++];
      if (edge === undefined) {
        done.add(top.name);
        places.delete(top.name);
        stack.pop();
        path.pop();
        continue;
      }
      const place = places.get(edge.to);
      if (place !== undefined) return [...path.slice(place), edge];
      if (done.has(edge.to)) continue;
      path.push(edge);
      places.set(edge.to, path.length);
      stack.push({ name: edge.to, next: 0 });
    }
  }
  return null;
}

/** One ordering step of a cycle, with its event. */
export interface CycleStep {
  readonly words: string;
  readonly event: OpEvent | null;
  /** What the same process had done before. */
  readonly earlier?: OpEvent | undefined;
}

/**
 * Converts a cycle of ordering edges into readable steps, omitting the auxiliary nodes that only
 * join several edges.
 */
export function describeCycle(cycle: readonly Edge[]): readonly CycleStep[] {
  // Begin outside of a gathering, so that its words are known when a step needs them.
  const start = cycle.findIndex(({ kind }) => kind !== 'gathering' && kind !== 'afterAll');
  const steps: CycleStep[] = [];
  let gathered: Access | undefined;
  for (const edge of [...cycle.slice(start), ...cycle.slice(0, start)]) {
    if (edge.kind === 'gathered') gathered = edge.before;
    if (edge.kind === 'initial') steps.push({ words: 'the initial value came first', event: null });
    if (edge.kind !== 'after' && edge.kind !== 'afterAll') continue;
    const before = edge.kind === 'after' ? edge.before : gathered;
    steps.push({
      words: `${before?.words}, then ${edge.words}`,
      event: edge.event,
      earlier: before?.event,
    });
  }
  return steps;
}
