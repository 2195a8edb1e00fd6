import { type Operation, findRespondingNode } from '../../core/history/history.ts';
import { isObject } from '../../core/json.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { countOccurrences, isRead, listResults } from '../../diagnosis/evidence/accesses.ts';
import { isEssential } from '../../diagnosis/evidence/dependencies.ts';
import { isFiniteNumber, isList, readRaw } from '../../diagnosis/evidence/json.ts';
import { createLabel, visitOperations } from '../../diagnosis/evidence/witness.ts';
import { count, duration } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { describeFaultsOnNode } from './cluster-steps.ts';
import { type Candidate, decay, formatNodes, formatSeconds, weights } from './explanation.ts';
import { findRolesAt, isSoleLeader, notServing, serving, silent } from '../../diagnosis/roles.ts';
import { type Scene, getEndNs, isStall } from '../../diagnosis/scene.ts';
import { describeHandling } from './trace-steps.ts';

/** A step for each operation of the witness. */
export function listOperationSteps(scene: Scene): Candidate[] {
  const steps = scene.members.map((member): Candidate => {
    const { record, relevance, label, note } = member;
    const step = describeOperation(record, scene, label);
    const isCentral = isEssential(member);
    const facts = [
      ...describeResult(record, scene),
      ...(note === undefined || step.text.includes(note) ? [] : [note]),
    ];
    const details = isCentral ? describeHandling(record, scene) : [];
    return {
      ...step,
      text: [step.text, ...facts].join('; '),
      ...(details.length > 0 && { details }),
      ...(relevance === 'culprit' && { isBlamed: true }),
      weight: weights[relevance] + (isCentral ? 10 : 0),
    };
  });
  const isKept = ({ weight }: Candidate): boolean => weight >= weights.named;
  return [
    ...steps.filter(isKept),
    ...decay(
      steps.filter((each) => !isKept(each)),
      3,
    ),
  ];
}

export function describeOperation(
  operation: Operation,
  scene: Scene,
  label = createLabel(operation),
): Omit<Candidate, 'weight'> {
  const { invoke, complete } = operation;
  const { isTimed } = scene;
  const raw = readRaw(complete?.raw);
  const clock = isTimed || invoke.index < 0 ? 'timeNs' : 'index';
  const node = findRespondingNode(operation);
  const isOtherKey = invoke.key !== undefined && String(invoke.key) !== scene.witness.key;
  const isOpen = complete === undefined || complete.phase === 'info';
  const lasted = isTimed
    ? `after ${duration((getEndNs(operation) - invoke.timeNs) / 1e6)}`
    : `at event ${complete?.[clock] ?? ''}`;
  // A raw response says the same as the error.
  const why =
    raw?.response === undefined ? maskSecrets(complete?.error ?? complete?.reason ?? '') : '';
  const error = why === '' ? '' : ` ("${shorten(why, 200)}")`;
  const outcome = {
    invoke: 'indeterminate, never completed',
    ok: `ok ${lasted}${isTimed ? describeSlowness(operation, scene) : ''}`,
    fail: `reported as failed ${lasted}${error}`,
    info: `indeterminate ${lasted}${error}`,
  }[complete?.phase ?? 'invoke'];
  // The outcome is stated separately. A saved label may have either form.
  const action = label.replace(/(?: \(failed\)|, which failed)$/u, '');
  const isRedirected = invoke.node !== undefined && node !== invoke.node;
  return {
    kind: 'operation',
    timeNs: invoke[clock],
    endNs: isOpen ? null : complete[clock],
    who: `client ${invoke.process}`,
    nodes: node === undefined ? [] : [node],
    label: action,
    caption: [
      isOtherKey && `key ${invoke.key}`,
      node && `on ${node}`,
      isOpen ? 'indeterminate' : complete.phase === 'fail' && 'failed',
    ]
      .filter(Boolean)
      .join(', '),
    ...(raw && { raw }),
    text: [
      invoke.process < 0 ? 'initial value: ' : `process ${invoke.process}: `,
      shorten(action, 300),
      isOtherKey ? ` of key ${JSON.stringify(invoke.key)}` : '',
      isRedirected ? ` on ${invoke.node}, answered by` : node === undefined ? '' : ' on',
      node === undefined ? '' : ` ${node}${describeNode(node, operation, scene)}`,
      `, ${outcome}`,
    ].join(''),
    events: [invoke, complete].flatMap((each) =>
      each === undefined || each.index < 0 ? [] : each.index,
    ),
  };
}

/** An operation that succeeded very slowly waited for something, or was retried. */
function describeSlowness(operation: Operation, { results, plan }: Scene): string {
  const lastedMs = (getEndNs(operation) - operation.invoke.timeNs) / 1e6;
  const { p50 = Infinity } = results.stats?.latencyMs ?? {};
  if (plan !== undefined && lastedMs > plan.timeoutMs)
    return `, longer than the client's timeout of ${duration(plan.timeoutMs)}`;
  return lastedMs > 20 * p50 ? ` (the median is ${duration(p50)})` : '';
}

/** The node's role and faults when it responded, and whether another node had replaced it as leader. */
function describeNode(node: string, operation: Operation, scene: Scene): string {
  const { roles } = scene;
  const { timeNs } = operation.invoke;
  const atNs = operation.complete?.phase === 'ok' ? getEndNs(operation) : timeNs;
  const all = findRolesAt(roles, timeNs);
  const own = all.get(node);
  const successor = [...all.values()].find(
    (each) =>
      own !== undefined && isSoleLeader(own) && isSoleLeader(each) && each.timeNs > own.timeNs,
  );
  const role = own?.role ?? serving;
  // Some systems report no status, so that their nodes never count as serving.
  const hasServed = roles.some((each) => each.node === node && each.role === serving);
  // A node that has just restarted serves before the next round of status requests.
  const isOutdated = role === silent && operation.complete?.phase === 'ok';
  const facts = [
    ...(role === serving || (role === notServing && !hasServed) || isOutdated ? [] : [role]),
    ...(successor === undefined
      ? []
      : [
          `but ${successor.node} has been ${successor.role} since ${formatSeconds(successor.timeNs)}`,
        ]),
    ...describeFaultsOnNode(scene, node, timeNs, atNs),
  ];
  return facts.length === 0 ? '' : ` (${facts.join(', ')})`;
}

/** What a label cannot show of a long result: the followed elements in it, or its sum. */
function describeResult(operation: Operation, { followed, witness }: Scene): string[] {
  const result = operation.complete?.value ?? null;
  if (witness.checker === 'bank' && isRead(operation) && (isObject(result) || isList(result))) {
    const balances = Object.values(result).filter(isFiniteNumber);
    return [`total ${balances.reduce((sum, each) => sum + each, 0)}`];
  }
  return followed.flatMap((each) => {
    const times = each.isElement ? countOccurrences(operation, each) : null;
    const ofKey = operation.invoke.key === undefined && each.key !== '' ? ` in ${each.key}` : '';
    const name = `${JSON.stringify(each.value)}${ofKey}`;
    if (times === null || (each.write.invoke.index === operation.invoke.index && times < 2))
      return [];
    return times === 0 ? `lacks ${name}` : `has ${name}${times > 1 ? ` ${times} times` : ''}`;
  });
}

/** What each node returned for the key afterwards, which tells a lag from a loss or a divergence. */
export function listAftermathSteps(scene: Scene): Candidate[] {
  const { neighbors, followed, members, witness, toNs } = scene;
  const element = followed.find(({ isElement }) => isElement);
  const key = element?.key ?? witness.key;
  const reads = neighbors.filter(
    (each) =>
      each.invoke.timeNs > toNs &&
      (isRead(each) || element !== undefined) &&
      listResults(each).some((result) => result.key === key),
  );
  const last = reads.at(-1);
  if (last === undefined || members.length === 0 || scene.violation.kind === 'cycle') return [];
  const isRepeated = members.some(
    ({ record }) => element !== undefined && (countOccurrences(record, element) ?? 0) > 1,
  );
  const describe = (own: readonly Operation[]): string => {
    const latest = own.at(-1) ?? last;
    if (element === undefined) return shorten(createLabel(latest), 80);
    const hits = own.filter(
      (each) => (countOccurrences(each, element) ?? 0) > Number(isRepeated),
    ).length;
    return hits === 0 ? 'none' : hits === own.length ? 'all' : `${hits} of ${own.length}`;
  };
  const byNode = [...Map.groupBy(reads, (each) => findRespondingNode(each) ?? 'any node')];
  const groups = [...Map.groupBy(byNode, ([, own]) => describe(own))].slice(0, 4);
  // Later updates replace a single value, so only a disagreement or the same result says something.
  const isSame = groups.every(([text]) =>
    witness.operations.some(({ label, isCulprit }) => isCulprit && label === text),
  );
  const isFinal = byNode.every(([, own]) => own.at(-1)?.invoke.stage === 'recovery');
  if (element === undefined && !isSame && (groups.length === 1 || !isFinal)) return [];
  const results = groups.map(
    ([text, nodes]) => `${text} on ${formatNodes(nodes.map(([node]) => node).sort())}`,
  );
  const subject =
    element === undefined
      ? 'the last read of the key on each node'
      : `later reads that ${isRepeated ? 'repeat' : 'have'} ${JSON.stringify(element.value)}`;
  return [
    {
      kind: 'observation',
      timeNs: last.invoke.timeNs,
      nodes: [],
      label: 'later reads',
      text: `${subject}: ${results.join('; ')}`,
      events: byNode.flatMap(([, own]) => own.at(-1)?.complete?.index ?? []),
      weight: weights.suspect - 5,
    },
  ];
}

/** For a lack of progress: each kind of operation that no longer succeeds on some node, and its last attempt. */
export function listStallSteps(scene: Scene): Candidate[] {
  if (!isStall(scene)) return [];
  const kinds = new Map<string, { total: number; ok: number; okNs?: number; last: Operation }>();
  visitOperations(scene.history, (operation) => {
    const own = kinds.get(operation.invoke.op) ?? { total: 0, ok: 0, last: operation };
    kinds.set(operation.invoke.op, own);
    own.total++;
    if (operation.invoke.index > own.last.invoke.index) own.last = operation;
    if (operation.complete?.phase !== 'ok' && operation.complete?.reason !== 'mismatch') return;
    own.ok++;
    own.okNs = getEndNs(operation);
  });
  return [...kinds].slice(0, 4).map(([op, { total, ok, okNs, last }]) => {
    const step = describeOperation(last, scene);
    const since = okNs === undefined ? '' : `, the last at ${formatSeconds(okNs)}`;
    const text = `${step.text}; it is the last ${op}, and in the whole run ${count(ok)} of ${count(total)} succeeded${since}`;
    return { ...step, text, weight: weights.cause };
  });
}
