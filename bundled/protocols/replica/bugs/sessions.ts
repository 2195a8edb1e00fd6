import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { ReplicaBug } from '../../bug.ts';
import type { Consensus } from '../../consensus.ts';
import type { Session } from '../../kv/sessions.ts';
import { type NamedCommand, isNamedCommand } from '../command.ts';
import { replicate } from '../replicate.ts';
import { withStepHooks } from './step-hooks.ts';

const retries = splitArguments(
  'register -n 3 --rate 100 --time 10s --read-ratio 0.3 --set sessions=on --nemesis partition,kill:leader,pause:leader,flaky:loss --nemesis-interval 1s',
);

/** Bugs in the session table, which deduplicates retried writes. */
export const sessionBugs: readonly ReplicaBug[] = [
  {
    name: 'session-in-memory',
    summary: 'The session table exists only in the memory of the leader, and is lost with it.',
    source: 'CurvineIO/curvine#676',
    anomaly: 'a write takes effect twice',
    reproArgs: retries,
    // A later term's sequence numbers exceed all earlier ones, so no retry is recognized as a
    // duplicate.
    plant: (consensus) =>
      replicate(
        mutateCommands(consensus, ({ request, by, ...name }) =>
          'sequence' in request
            ? { ...name, by, request: { ...request, sequence: request.sequence + termOffset(by) } }
            : { ...name, by, request },
        ),
      ),
  },
  {
    name: 'session-local-expiry',
    summary: 'Each replica forgets idle sessions by its own clock.',
    source: "Ongaro's dissertation §6.3",
    anomaly: 'replicas disagree on whether a write took effect',
    reproArgs: retries,
    plant: (consensus) => withStepHooks(consensus, expireByLocalClock()),
  },
  {
    name: 'session-any-reply',
    summary: 'Any sequence number but the next counts as a duplicate, and gets the cached reply.',
    source: "Ongaro's dissertation §6.3",
    anomaly: 'an acknowledged write has no effect',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --timeout 500ms --read-ratio 0.3 --set sessions=on --nemesis partition,kill,pause --nemesis-interval 1s',
    ),
    plant: anyReply,
  },
];

/** A missing deduplication, under the name by which it is known for Multi-Paxos. */
export const duplicateSlot: ReplicaBug = {
  name: 'paxos-duplicate-slot',
  summary: 'A command that was chosen in two slots is executed twice.',
  source: 'Made Moderately Complex §2 (perform)',
  anomaly: 'a write takes effect twice',
  reproArgs: retries,
  plant: (consensus) =>
    replicate(
      mutateCommands(consensus, ({ request, ...name }) => {
        const {
          session: _session,
          sequence: _sequence,
          ...bare
        } = { session: 0, sequence: 0, ...request };
        return { ...name, request: bare };
      }),
    ),
};

function mutateCommands<Inner, Message>(
  consensus: Consensus<Inner, Message>,
  mutate: (command: NamedCommand) => NamedCommand,
): Consensus<Inner, Message> {
  return {
    ...consensus,
    step: (agreement, input, nowMs) =>
      consensus.step(agreement, input, nowMs).map((effect) => {
        if (effect.kind !== 'apply') return effect;
        const entries = effect.entries.map((entry) =>
          isNamedCommand(entry.command) ? { ...entry, command: mutate(entry.command) } : entry,
        );
        return { ...effect, entries };
      }),
  };
}

/** Returns an offset that grows with the proposal's term faster than any sequence number. */
function termOffset(by: string): number {
  return 2 ** 32 * Number(by.split('/').at(-1));
}

/** The next sequence number may never arrive, if its write was rejected before entering the log. */
function anyReply<Inner, Message>(
  consensus: Consensus<Inner, Message>,
): ReturnType<typeof withStepHooks<Inner, Message>> {
  let sessions: ReadonlyMap<number, Session> = new Map();
  /** Sequence numbers applied in the current step, which are not in the table yet. */
  const latest = new Map<number, number>();
  const mutated = mutateCommands(consensus, ({ request, ...name }) => {
    if (!('session' in request)) return { ...name, request };
    const { session = 0, sequence = 0 } = request;
    const last = latest.get(session) ?? sessions.get(session)?.sequence ?? 0;
    const isNew = last === 0 || sequence === last + 1;
    if (isNew) latest.set(session, sequence);
    return { ...name, request: isNew ? request : { ...request, sequence: last } };
  });
  return withStepHooks(mutated, ({ machine }) => {
    sessions = machine.sessions.byId;
    latest.clear();
    return () => undefined;
  });
}

const idleMs = 1000;

interface Use {
  readonly session: Session;
  readonly atMs: number;
}

/** Expires sessions by their last use on this node's clock. */
function expireByLocalClock(): Parameters<typeof withStepHooks>[1] {
  const uses = new WeakMap<object, Map<number, Use>>();
  return (state, nowMs) => {
    const lastUses = uses.get(state) ?? new Map<number, Use>();
    uses.set(state, lastUses);
    const { byId } = state.machine.sessions;
    for (const [id, { atMs }] of lastUses) {
      if (nowMs - atMs <= idleMs) continue;
      byId.delete(id);
      lastUses.delete(id);
    }
    return () => {
      for (const [id, session] of state.machine.sessions.byId) {
        if (lastUses.get(id)?.session !== session) lastUses.set(id, { session, atMs: nowMs });
      }
    };
  };
}
