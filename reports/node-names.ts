import { type HistoryEvent, isFaultEvent } from '../core/history/event.ts';
import { type Topology, mapNodeNames } from '../core/system/roles.ts';
import type { Run } from '../core/run/run.ts';

/** A quoted string, which is a user's text, or a node ID that is not part of a path or an address. */
const quotedOrId = /"[^"\n]*"|(?<![\w/.='-])n\d+(?![\w/-]|[.:]\w)/gu;

/** Returns a function that replaces node IDs in one of dtest's messages with the nodes' names. */
export function createNodeNamer(topology: Topology): (message: string) => string {
  if (topology.roles === undefined) return (message) => message;
  const names = mapNodeNames(topology);
  return (message) => message.replace(quotedOrId, (text) => names.get(text) ?? text);
}

/** The fields whose content comes from clients, nodes or users, and is shown unchanged. */
const verbatimFields = new Set([
  ...['key', 'value', 'input', 'output', 'label', 'operation', 'settings'],
  ...['request', 'response', 'error', 'log', 'stack', 'edit'],
]);

/** Returns a copy of dtest's findings in which nodes have their names. */
export function nameNodesInData<Data>(data: Data, topology: Topology): Data {
  return topology.roles === undefined ? data : (renameIn(data, createNodeNamer(topology)) as Data);
}

/**
 * Returns a run as people read it: if its system has roles, nodes are called `db` and `web-2` in
 * place of `n1` and `n3`. Saved data and JSON keep the IDs.
 */
export function withNodeNames(run: Run): Run {
  const { name, path, startedAt, command, plan, facts, history, ...findings } = run;
  if (plan.roles === undefined) return run;
  const nameNodes = createNodeNamer(plan);
  const rename = <Value>(value: Value): Value => renameIn(value, nameNodes) as Value;
  const renameEvent = (event: HistoryEvent): HistoryEvent => {
    if (isFaultEvent(event)) return { ...event, value: rename(event.value) };
    const { node, raw } = event;
    return { ...event, ...(node && { node: nameNodes(node) }), ...(raw && { raw: rename(raw) }) };
  };
  const roles = plan.roles.map((role) => ({ ...role, nodes: role.nodeNames }));
  return {
    name,
    path,
    startedAt,
    command,
    facts,
    plan: { ...plan, roles, faults: rename(plan.faults) },
    history: {
      *events() {
        for (const event of history.events()) yield renameEvent(event);
      },
    },
    ...rename(findings),
  };
}

function renameIn(value: unknown, nameNodes: (message: string) => string): unknown {
  if (typeof value === 'string') return nameNodes(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => renameIn(item, nameNodes));
  return Object.fromEntries(
    Object.entries(value).map(([field, item]) => [
      nameNodes(field),
      verbatimFields.has(field) ? item : renameIn(item, nameNodes),
    ]),
  );
}
