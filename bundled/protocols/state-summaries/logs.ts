import { lastIndexLabel } from '../../../core/protocol/state-labels.ts';
import { type StateSummary, formatBriefly } from '../../../core/protocol/state-summary.ts';
import type { PaxosState } from '../paxos/state.ts';
import type { RaftState } from '../raft/state.ts';
import type { ViewState } from '../views/state.ts';

type Keys = readonly string[];

/**
 * Summarizes a Raft node's vote, members, log tail and commit index as labeled text, for the
 * explanation of a failure.
 */
export function summarizeRaftState(
  { vote, log, commitIndex, role, votes }: RaftState,
  keys: Keys,
): StateSummary {
  const granted = Object.keys(votes).filter((node) => votes[node]);
  const { members, former } = log.configurations.at(-1)?.configuration ?? {};
  return {
    vote: formatBriefly(vote),
    ...(role === 'candidate' || role === 'leader'
      ? { 'votes counted': formatBriefly(granted) }
      : {}),
    members: `${formatBriefly(members)}${former === undefined ? '' : ` jointly with ${formatBriefly(former)}`}`,
    ...summarizeLogTail(log, keys, ({ term, command, configuration }) =>
      formatEntry(configuration ?? command, `term ${term}`),
    ),
    committed: String(commitIndex),
  };
}

/**
 * Summarizes a Paxos node's promised ballot, members, log tail and chosen prefix as labeled text,
 * for the explanation of a failure.
 */
export function summarizePaxosState(
  { promised, log, chosen, configurations }: PaxosState,
  keys: Keys,
): StateSummary {
  const members = configurations
    .slice(-3)
    .map((each) => `${formatBriefly(each.members)} from slot ${each.from}`);
  return {
    promised: formatBriefly(promised),
    members: members.join(', '),
    ...summarizeLogTail({ baseIndex: log.base, entries: log.entries }, keys, (entry) =>
      entry === undefined
        ? 'gap'
        : formatEntry(entry.command, `ballot ${formatBriefly(entry.ballot)}`),
    ),
    chosen: String(chosen),
  };
}

/**
 * Summarizes the view, log tail and commit index of a node in a view-based log as labeled text, for
 * the explanation of a failure.
 */
export function summarizeViewState(
  { view, log, commitIndex }: ViewState,
  keys: Keys,
): StateSummary {
  return {
    view: `${view.number} of ${formatBriefly(view.members)}`,
    ...summarizeLogTail(log, keys, (entry) => formatEntry(entry.command, `view ${entry.view}`)),
    committed: String(commitIndex),
  };
}

const maxEntries = 4;

/** Summarizes the last entries of a log and the requested ones, keyed by index. */
function summarizeLogTail<Entry>(
  { baseIndex: base, entries }: { readonly baseIndex: number; readonly entries: readonly Entry[] },
  keys: Keys,
  format: (entry: Entry) => string,
): StateSummary {
  const last = base + entries.length;
  const named = keys.filter((key) => key.startsWith('#')).map((key) => Number(key.slice(1)));
  const latest = Array.from({ length: maxEntries }, (_, back) => last - back);
  const shown = [...named, ...latest]
    .filter((index) => index > base && index <= last)
    .sort((a, b) => a - b);
  return {
    ...(base === 0 ? {} : { 'compacted up to': String(base) }),
    [lastIndexLabel]: String(last),
    ...Object.fromEntries(
      shown.map((index) => [`#${index}`, format(entries[index - base - 1] as Entry)]),
    ),
  };
}

function formatEntry(command: unknown, origin: string): string {
  return `${command === null || command === undefined ? 'no-op' : formatBriefly(command)} of ${origin}`;
}
