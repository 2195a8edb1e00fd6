import { type PlantedBugEntry, splitArguments } from '../../../../core/protocol/bug.ts';
import { withoutHandover } from '../../dht/bugs.ts';
import { createDht } from '../../dht/distribute.ts';
import type { PlantedBug } from '../../store.ts';
import { type Chord, chord } from '../chord.ts';
import type { ChordState } from '../state.ts';

/** Kills four of ten nodes at once, with ring merging disabled. */
const dyingNeighbors = splitArguments(
  'dht -n 10 --rate 20 --time 5s --set reunite=off --nemesis kill:minority --nemesis-interval 5s',
);

/** The same faults with default settings. */
const dyingNodes = splitArguments(
  'dht -n 10 --rate 50 --time 10s --nemesis kill:minority --nemesis-interval 1500ms',
);

/**
 * Planted bugs of Chord, each a well-known mistake. The correct implementation does not depend on
 * them.
 */
export const chordBugs: readonly PlantedBug[] = [
  overlayBug({
    name: 'chord-no-successor-list',
    summary: 'A node has no successor list, and is isolated when its successor fails.',
    source: 'bushidocodes/chord-grpc#156',
    anomaly: 'the ring splits permanently',
    reproArgs: dyingNeighbors,
    plant: (base) => ({
      ...base,
      init(options) {
        const state = base.init(options);
        return { ...state, maxSuccessors: 1, successors: state.successors.slice(0, 1) };
      },
    }),
  }),
  overlayBug({
    name: 'chord-adopts-dead',
    summary:
      "A node adopts its successor's predecessor as successor without checking that it is alive, as published in 2001.",
    source: 'Zave, How to Make Chord Correct (arXiv 1502.06461)',
    anomaly: 'lookups end at dead nodes',
    whyHidden:
      'Lookups that end at the dead node are only slower, and the node drops it again. Every response can still be correct.',
    reproArgs: dyingNodes,
    plant: (base) => ({
      ...base,
      step(state, input, nowMs) {
        const effects = base.step(state, input, nowMs);
        return state.round?.of === 'between' ? [...effects, adopt(state, nowMs)] : effects;
      },
    }),
  }),
  {
    name: 'chord-no-handover',
    summary: 'Keys are not transferred when nodes join or leave.',
    source: 'bushidocodes/chord-grpc#81',
    anomaly: 'an acknowledged key is not found',
    reproArgs: dyingNodes,
    protocol: () => withoutHandover(createDht(chord)),
  },
];

function overlayBug({
  plant,
  ...bug
}: PlantedBugEntry & { readonly plant: (base: Chord) => Chord }): PlantedBug {
  return { ...bug, protocol: () => createDht(plant(chord)) };
}

function adopt(state: ChordState, nowMs: number): ReturnType<Chord['step']>[number] {
  const node = state.round?.node ?? state.self;
  state.successors = [node, ...state.successors].slice(0, state.maxSuccessors);
  state.round = null;
  state.roundAtMs = nowMs + state.settings.stabilizeMs;
  return { kind: 'send', to: node, message: { kind: 'notify' } };
}
