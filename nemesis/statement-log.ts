import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Fault } from '../core/faults/nemesis.ts';
import type { Statement, StatementMoment } from '../core/system/statement.ts';

interface Hit {
  readonly statement: Statement;
  readonly moment: StatementMoment;
}

const maxLoggedHits = 100;
const maxNamedPositions = 6;
const maxShapeLength = 40;

/** The statements that each active fault has hit: their number, and the first of them. */
const logs = new WeakMap<Fault, { count: number; readonly hits: Hit[] }>();

export function recordHit(fault: Fault, hit: Hit): void {
  const log = logs.get(fault) ?? { count: 0, hits: [] };
  logs.set(fault, log);
  if (log.count++ < maxLoggedHits) log.hits.push(hit);
}

export function countHits(fault: Fault): number {
  return logs.get(fault)?.count ?? 0;
}

/** Describes what a fault has hit, for the event that ends it. */
export function reportHits(fault: Fault, { statements }: FaultCluster): JsonObject {
  const { hits = [] } = logs.get(fault) ?? {};
  logs.delete(fault);
  const opaque = statements?.listOpaqueConnections() ?? [];
  return {
    summary: `${fault.summary}: ${namePositions(hits)}`,
    statements: hits.map(({ moment, statement: { caller, callee, text, parameters } }) => ({
      moment,
      caller,
      callee,
      request: text,
      input: parameters,
    })),
    ...(opaque.length === 0 ? {} : { opaque: opaque.map((each) => ({ ...each })) }),
  };
}

/** Formats hits as `"BEGIN", after "COMMIT"`. A shape that was hit at both moments has neither. */
function namePositions(hits: readonly Hit[]): string {
  const positions = [...Map.groupBy(hits, ({ statement }) => statement.shape)].map(
    ([shape, own]) => {
      const moments = new Set(own.map(({ moment }) => moment));
      const name = shape.replaceAll('"', '');
      const short =
        name.length > maxShapeLength ? `${name.slice(0, maxShapeLength).toWellFormed()}…` : name;
      return moments.size === 1 ? `${[...moments].join()} "${short}"` : `"${short}"`;
    },
  );
  const omitted = positions.length - maxNamedPositions;
  const named = positions.slice(0, maxNamedPositions).join(', ') || 'none was sent';
  return omitted > 0 ? `${named}, and ${omitted} more` : named;
}
