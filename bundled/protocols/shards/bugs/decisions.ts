import type { Part, TransactionOutcome } from '../part.ts';
import type { PreparedPart, ShardMachine } from '../shard.ts';
import { addPrepared } from '../shard.ts';
import type { Attempt, ShardsState } from '../state.ts';
import { type ShardsBug, onApply, onShardRequest } from './mutate.ts';
import { dyingCoordinators, lossyLinks } from './repro-args.ts';

/** Bugs in making and propagating the commit decision. */
export const decisionBugs: readonly ShardsBug[] = [
  {
    name: '2pc-decision-not-durable',
    summary: 'Participants commit before the decision is in the log of the home shard.',
    source: 'MartinKalema/horizontal-scaling-convex#101',
    anomaly: 'half of a transfer happens',
    reproArgs: dyingCoordinators,
    plant: onShardRequest(({ state, shard, id, part: { part }, ask }) => {
      const attempt = part.kind === 'commit' ? findAttempt(state, part.id) : undefined;
      // The coordinator retries when the home shard does not respond. Deliver that retry.
      if (attempt === undefined || attempt.doubts > 0) ask(shard, id);
      else for (const each of attempt.parts) if (each.shard !== shard) ask(each.shard, 0);
    }),
  },
  {
    name: '2pc-timeout-abort',
    summary: 'A shard that waits too long for the decision aborts without asking the home shard.',
    source: 'Gray and Lamport 2004 (why two-phase commit blocks)',
    anomaly: 'half of a transfer happens',
    reproArgs: dyingCoordinators,
    plant: onShardRequest(({ state, shard, id, part: { part }, context, ask }) => {
      const told = part.kind === 'end' ? part.told : [];
      const isRecovery = ([each]: TransactionOutcome): boolean => {
        const { outcome, isForAll } = state.resolutions.get(each) ?? {};
        return outcome === 'unknown' && isForAll === false;
      };
      if (told.length > 0 && told.every(isRecovery)) {
        const value = ['ended', ...told.map(() => 'aborted')];
        context.answers.push({ id, reply: { kind: 'ok', value } });
      } else ask(shard, id);
    }),
  },
  {
    name: '2pc-forget-early',
    summary:
      'The home shard forgets its decision immediately, so later inquiries presume an abort.',
    source: 'MartinKalema/horizontal-scaling-convex#151',
    anomaly: 'half of a transfer happens',
    reproArgs: dyingCoordinators,
    plant: onApply((apply) => (machine, index, command) => {
      const reply = apply(machine, index, command);
      if (command.part.kind === 'commit') machine.committed.delete(command.part.id);
      return reply;
    }),
  },
  {
    name: '2pc-reapply',
    summary: 'A shard that receives a duplicate commit applies its writes twice.',
    source: 'Gray and Lamport 2004, §3',
    anomaly: 'money appears',
    reproArgs: lossyLinks,
    plant: onApply((apply) => {
      const done = new WeakMap<ShardMachine, Map<string, PreparedPart>>();
      return (machine, index, command) => {
        prepareAgain(machine, command, done);
        return apply(machine, index, command);
      };
    }),
  },
];

function findAttempt({ operations }: ShardsState, id: string): Attempt | undefined {
  for (const { attempt } of operations.values()) if (attempt?.id === id) return attempt;
  return undefined;
}

/** Prepares an already committed part again, so that it is applied twice. */
function prepareAgain(
  machine: ShardMachine,
  { part }: Part,
  done: WeakMap<ShardMachine, Map<string, PreparedPart>>,
): void {
  const [id, outcome] = part.kind === 'end' ? (part.told[0] ?? []) : [];
  if (id === undefined || outcome !== 'commit') return;
  const known = done.get(machine) ?? new Map<string, PreparedPart>();
  done.set(machine, known);
  const prepared = machine.prepared.get(id);
  const before = known.get(id);
  if (prepared !== undefined) known.set(id, prepared);
  else if (before !== undefined) addPrepared(machine, before);
}
