// The periods in which a fault kept a node down, paused or cut off.
import { getFaultAction } from '../../core/faults/fault-action.ts';
import type { FaultSpan } from '../../core/faults/fault-spans.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';
import type { Scene } from '../scene.ts';
import type { Recording } from './recording.ts';

export interface Disruption {
  readonly relation: 'cut-off' | 'paused' | 'restarted';
  readonly span: FaultSpan;
  readonly node: string;
  readonly fromNs: number;
  readonly toNs: number;
  /** The nodes from which it was cut off. Default: all. */
  readonly peers?: readonly string[];
  /** The end of the process, if it was recorded. */
  readonly end?: TimedEvent;
}

/** Lists them in the order of their beginnings. */
export function listDisruptions(scene: Scene, recording: Recording): Disruption[] {
  const isRecorded = recording.processes.length > 0;
  const ofFaults = scene.faults
    .filter(({ status }) => status === 'injected')
    .flatMap((span) => [...listOfTargets(span, scene), ...listOfAmbush(span)])
    .filter(({ relation }) => !isRecorded || relation !== 'restarted');
  return [...ofFaults, ...listRecordedRestarts(recording)].sort(
    (one, other) => one.fromNs - other.fromNs,
  );
}

function listOfTargets(span: FaultSpan, { nemeses }: Scene): Disruption[] {
  const { targets, cut = [], begin, end } = span;
  const period = { span, fromNs: begin.timeNs, toNs: end?.timeNs ?? Infinity };
  const action = getFaultAction(span, nemeses);
  if (action === 'cuts' && cut.length > 0) {
    const links = cut.flatMap(({ from, to }) => [
      { node: from, peer: to },
      { node: to, peer: from },
    ]);
    return Array.from(
      Map.groupBy(links, ({ node }) => node),
      ([node, own]) => ({
        ...period,
        relation: 'cut-off',
        node,
        peers: own.map(({ peer }) => peer),
      }),
    );
  }
  const relation = relations[action];
  return relation === undefined ? [] : targets.map((node) => ({ ...period, relation, node }));
}

/** By the action of a fault, or of one step of an ambush. */
const relations: Readonly<Record<string, Disruption['relation']>> = {
  cuts: 'cut-off',
  isolate: 'cut-off',
  pauses: 'paused',
  pause: 'paused',
  stops: 'restarted',
  kill: 'restarted',
  power: 'restarted',
};

/** The history does not say when a step ended, so it is taken to last until the next one like it. */
function listOfAmbush(span: FaultSpan): Disruption[] {
  const { begin, active = begin, end, reports } = span;
  const { steps = [] } = reports.end;
  return steps.flatMap(({ afterMs, node, action }): Disruption | [] => {
    const relation = relations[action ?? ''];
    if (node === undefined || relation === undefined) return [];
    const next = steps.find((each) => each.afterMs > afterMs && each.action === action);
    const toNs = next ? active.timeNs + 1e6 * next.afterMs : (end?.timeNs ?? Infinity);
    return { relation, span, node, fromNs: active.timeNs + 1e6 * afterMs, toNs };
  });
}

/** A process that has exited after a failed call was stopped by that call's fault. */
function listRecordedRestarts(recording: Recording): Disruption[] {
  const { processes } = recording;
  return processes.flatMap(({ node, startNs, end, failedCalls }): Disruption | [] => {
    const reason = end?.kind === 'exit' ? failedCalls.at(-1) : end;
    const span = reason && recording.findFault(reason);
    if (end === undefined || span === undefined) return [];
    const next = processes.find((each) => each.node === node && each.startNs > startNs);
    const toNs = next?.startNs ?? Infinity;
    return { relation: 'restarted', span, node, fromNs: end.timeNs, toNs, end };
  });
}
