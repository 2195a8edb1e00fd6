// The steps that a recording of simulated programs adds: what really ended each process, and what that did to its files.
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { shorten } from '../markup/visible.ts';
import { type Candidate, decay, weights } from './explanation.ts';
import { type Scene, isStall } from './scene.ts';

type Timed = TimelineEvent & { readonly timeNs: number };

const maxDetails = 4;
/** `timeline.log` rounds times to this. */
const resolutionNs = 1000;

export function listMachineSteps(scene: Scene): Candidate[] {
  const { timeline = [], fromNs, toNs, nodes, witness } = scene;
  const events = timeline.filter(
    (event): event is Timed =>
      ['exit', 'kill', 'power', 'damage'].includes(event.kind) &&
      (event.timeNs ?? Infinity) <= toNs + resolutionNs,
  );
  const stops = events.filter(({ kind }) => kind === 'kill' || kind === 'power');
  const crash = events.find(({ kind }) => kind === 'exit');
  const findStop = (node: string, beforeNs: number): Timed | undefined =>
    stops.findLast((stop) => stop.node === node && stop.timeNs < beforeNs);
  const beforeCrash = crash && findStop(crash.node, crash.timeNs);
  const latest = [...nodes].map((node) => findStop(node, toNs));
  const describe = (stop: Timed): Candidate => {
    const { timeNs, node, kind, text } = stop;
    const damage = events.filter(
      (each) => each.kind === 'damage' && each.node === node && each.timeNs === timeNs,
    );
    const isInvolved = nodes.has(node) && (timeNs >= fromNs || latest.includes(stop));
    const ownWeight = damage.length > 0 ? weights.cause : weights.suspect;
    // Damage from an earlier stop of the node can stay hidden for long.
    const distance = nodes.has(node) ? 10 : 40;
    return {
      kind: 'fault',
      timeNs,
      nodes: [node],
      label: kind === 'power' ? 'power loss' : 'process ended',
      text: `${node} ${text}`,
      details: damage
        .slice(0, maxDetails)
        .map((each) => shorten([each.text, each.output].filter(Boolean).join(': '), 300)),
      weight: stop === beforeCrash ? weights.named : isInvolved ? ownWeight : ownWeight - distance,
    };
  };
  const steps = decay(stops.map(describe), 12);
  // The verdict's own crash has a step with its log.
  const isReported = witness.checker === 'crashes' && (crash?.timeNs ?? 0) >= toNs - resolutionNs;
  return crash === undefined || isReported ? steps : [...steps, describeCrash(crash, timeline)];
}

function describeCrash(crash: Timed, timeline: readonly TimelineEvent[]): Candidate {
  const { timeNs, node, text } = crash;
  const lastWords = timeline.filter(
    (each) => each.kind === 'log' && each.node === node && each.timeNs === timeNs,
  );
  return {
    kind: 'log',
    timeNs,
    nodes: [node],
    label: 'first exit',
    text: `${node} ${text}; it is the first process of this run to end by itself`,
    log: lastWords.slice(0, maxDetails).map(({ output = '' }) => output),
    weight: weights.named,
  };
}

/** Where the programs were blocked when the run gave up on them. */
export function listStackSteps(scene: Scene): Candidate[] {
  const { log } =
    scene.results.findings?.find(
      ({ kind, status }) => kind === 'outage' && status === 'violation',
    ) ?? {};
  if (log === undefined || !isStall(scene)) return [];
  return [
    {
      kind: 'observation',
      timeNs: Infinity,
      nodes: [],
      label: 'stacks',
      text: 'At the end, the nodes are blocked here (timeline.log has all stacks):',
      details: log,
      weight: weights.named,
    },
  ];
}
