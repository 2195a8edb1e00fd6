import { assertShape, formatGiven, shapes } from '../../../core/options/definitions.ts';
import type { FailedAttempts } from '../../../core/faults/fault-spans.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { Nemesis } from '../../../core/faults/nemesis.ts';
import { defineNemesis } from './define-nemesis.ts';
import type { FaultAbility, NemesisContext, NemesisNode } from './nemesis-context.ts';

/** How a system changes its members. dtest repeats a hook that throws, so both must be idempotent. */
export interface MembershipHooks {
  /** The actions that the hooks need, as in `defineNemesis`. Default: none. */
  readonly uses?: readonly FaultAbility[];
  /** Removes a node from the cluster. */
  readonly remove: (node: NemesisNode, context: NemesisContext) => unknown;
  /** Adds it again, also if it was not or only partly removed. */
  readonly add: (node: NemesisNode, context: NemesisContext) => unknown;
}

/** Asks the leader to hand over to another node. */
export type TransferHook = (
  nodes: Readonly<Record<'from' | 'to', NemesisNode>>,
  context: NemesisContext,
) => unknown;

/** No other fault begins or ends during an injection, so it gives up soon. */
const injectMs = 10_000;
const healMs = 45_000;
const retryIntervalMs = 250;

/** Creates the faults `membership` and `transfer` of a system that has hooks for them. */
export function createAdministrativeFaults({
  membership,
  transfer,
}: {
  readonly membership?: MembershipHooks;
  readonly transfer?: TransferHook;
}): Nemesis[] {
  return [
    ...(membership === undefined ? [] : [createMembership(membership)]),
    ...(transfer === undefined ? [] : [createTransfer(transfer)]),
  ];
}

function createMembership(hooks: MembershipHooks): Nemesis {
  assertShape(hooks, "system's `membership`", {
    required: { remove: shapes.function, add: shapes.function },
    optional: { uses: shapes.names },
  });
  const { uses = [], remove, add } = hooks;
  return defineNemesis({
    name: 'membership',
    summary: 'removes a member, and adds it again',
    targets: ['one', 'leader', 'follower'],
    uses,
    effects: { needsQuorumToHeal: true },
    async inject(context) {
      const errors: string[] = [];
      for (const node of context.targets)
        await retry(() => remove(node, context), injectMs, context, errors);
      return { removed: context.targets.map(({ id }) => id), ...summarizeAttempts(errors) };
    },
    async heal(context) {
      const errors: string[] = [];
      for (const node of context.targets)
        await retry(() => add(node, context), healMs, context, errors);
      return summarizeAttempts(errors);
    },
  });
}

function createTransfer(transfer: TransferHook): Nemesis {
  if (!shapes.function.matches(transfer)) {
    throw new Error(`expected \`transfer\` to be a function, got ${formatGiven(transfer)}`);
  }
  return defineNemesis({
    name: 'transfer',
    summary: 'transfers leadership to another node',
    async inject(context) {
      const errors: string[] = [];
      const leaders = await retry(() => transferOnce(transfer, context), injectMs, context, errors);
      return { ...leaders, ...summarizeAttempts(errors) };
    },
  });
}

/** A transfer is evidence only once the nodes report it. */
async function transferOnce(transfer: TransferHook, context: NemesisContext): Promise<object> {
  const { nodes, findLeader, rng, sleep } = context;
  const from = await findLeader();
  if (from === undefined) throw new Error('expected a leader to transfer from, but no node leads');
  const to = rng.pick(nodes.filter((node) => node !== from && node.role === from.role));
  await transfer({ from, to }, context);
  for (let polls = 0; polls < 8; polls++) {
    const leader = await findLeader();
    if (leader !== undefined && leader !== from) return { from: from.id, to: leader.id };
    await sleep(retryIntervalMs);
  }
  throw new Error(`expected ${from.id} to hand over to ${to.id}, but no other node took over`);
}

/** A request that failed may have been carried out in part, so a story mentions it. */
function summarizeAttempts(
  errors: readonly string[],
): { readonly failedAttempts: FailedAttempts } | undefined {
  const [firstError] = errors;
  return firstError === undefined
    ? undefined
    : { failedAttempts: { count: errors.length, firstError } };
}

/** Repeats `work` until it succeeds, and adds the message of each failed attempt to `errors`. */
async function retry<Result>(
  work: () => Result | Promise<Result>,
  withinMs: number,
  { sleep, nowMs }: NemesisContext,
  errors: string[],
): Promise<Result> {
  const endMs = nowMs() + withinMs;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (nowMs() >= endMs) throw error;
      errors.push(messageOf(error));
    }
    await sleep(retryIntervalMs);
  }
}
