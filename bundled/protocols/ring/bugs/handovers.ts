import { splitArguments } from '../../../../core/protocol/bug.ts';
import { applyCommand, emptyMachine } from '../../kv/index.ts';
import type { PlantedBug } from '../../store.ts';
import { type BatchItem, isKeyRequest } from '../messages.ts';
import { placeSlots } from '../place-slots.ts';
import { type RingProtocol, ring } from '../ring.ts';
import { slotOf } from '../slots.ts';
import { isSuspected } from '../state.ts';

type Step = RingProtocol['step'];

const createReproArgs = (faults: string): readonly string[] =>
  splitArguments(
    `register -n 5 --rate 200 --time 10s --nemesis ${faults} --nemesis-interval 500ms`,
  );

const servesEmptySlots: Step = (state, input, nowMs) => {
  for (const [slot, held] of state.slots.entries()) {
    const isAwaited = held.keys === null && state.owners[slot] === state.self;
    if (isAwaited) state.slots[slot] = { ...held, keys: emptyMachine() };
  }
  return ring.step(state, input, nowMs);
};

/** Slots move only on heartbeats, so only those steps use the other placement. */
const movesByAnotherRule: Step = (state, input, nowMs) => {
  const { roster, settings, owners, retryAtMs } = state;
  const isMoving = input.kind === 'tick' && roster.version > 0 && nowMs >= state.heartbeatAtMs;
  if (!isMoving) return ring.step(state, input, nowMs);
  const placement = settings.placement === 'rendezvous' ? 'ring' : 'rendezvous';
  state.owners = placeSlots({ ...state, settings: { ...settings, placement } }, roster.members);
  state.retryAtMs = Infinity;
  const effects = ring.step(state, input, nowMs);
  Object.assign(state, { owners, retryAtMs });
  return effects;
};

const acceptsWritesForOwner: Step = (state, input, nowMs) => {
  if (input.kind === 'request' && isKeyRequest(input.request) && input.request.op === 'set') {
    const owner = state.owners[slotOf(input.request.key)] ?? state.self;
    if (isSuspected({ state, nowMs, place: placeSlots }, owner)) {
      const reply = applyCommand(emptyMachine(), 0, input.request);
      return [{ kind: 'reply', id: input.id, reply }];
    }
  }
  return ring.step(state, input, nowMs);
};

const confirmsEarly: Step = (state, input, nowMs) =>
  ring.step(state, input, nowMs).flatMap((effect): ReturnType<Step> => {
    if (effect.kind !== 'send') return [effect];
    const items = effect.message.said.filter(({ kind }) => kind === 'taken');
    const early = { ...effect, message: { ...effect.message, said: items }, early: true };
    return items.length === 0 ? [effect] : [early, effect];
  });

const acceptsDuplicateHandovers: Step = (state, input, nowMs) => {
  const items: readonly BatchItem[] = input.kind === 'message' ? input.message.said : [];
  for (const each of items) {
    if (each.kind === 'handover') state.slots[each.slot] = { epoch: 0, keys: null, heir: null };
  }
  return ring.step(state, input, nowMs);
};

/** Bugs in moving slots between nodes. */
export const handoverBugs: readonly PlantedBug[] = [
  {
    name: 'ring-serve-before-transfer',
    summary: 'A new owner serves requests before it has received its keys.',
    source: 'pragmaticalabs/pragmatica#420',
    anomaly: 'an acknowledged key is not found',
    reproArgs: createReproArgs('membership:one'),
    protocol: () => ({ ...ring, step: servesEmptySlots }),
  },
  {
    name: 'ring-two-placements',
    summary: 'Rebalancing and request routing use different placements.',
    source: 'pragmaticalabs/pragmatica#1142',
    anomaly: 'keys cannot be reached after a change of members',
    reproArgs: createReproArgs('membership:one'),
    protocol: () => ({ ...ring, step: movesByAnotherRule }),
  },
  {
    name: 'ring-sloppy-quorum',
    summary:
      'Another node accepts writes for an unreachable owner, while reads still go to the owner.',
    source: 'DeCandia et al. 2007 (Dynamo), where this is intended',
    anomaly: 'stale read',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --nemesis partition --nemesis-interval 2s',
    ),
    protocol: () => ({ ...ring, step: acceptsWritesForOwner }),
  },
  {
    name: 'ring-handover-not-durable',
    summary: 'A new owner confirms a slot before it is on its disk, and the old one drops it.',
    source: 'tikv/tikv#994, of acknowledgements in Raft',
    anomaly: 'the keys of a slot are gone',
    reproArgs: splitArguments(
      'register -n 7 --rate 20 --keys 100 --time 10s --nemesis membership:one,power:after-sending --nemesis-interval 300ms',
    ),
    protocol: () => ({ ...ring, step: confirmsEarly }),
  },
  {
    name: 'ring-handover-twice',
    summary: 'A handover that arrives a second time replaces the slot again.',
    source: "MIT's course 6.824, the lab on a sharded store",
    anomaly: 'an acknowledged write is lost',
    reproArgs: createReproArgs('membership:one,flaky:loss,flaky:slow'),
    protocol: () => ({ ...ring, step: acceptsDuplicateHandovers }),
  },
];
