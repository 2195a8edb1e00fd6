import type { Command } from '../../consensus.ts';
import type { TranscriptText } from '../../testing/scripted-cluster.ts';
import type { Ballot } from '../ballot.ts';
import { isReconfiguration } from '../membership.ts';
import type { PaxosMessage } from '../messages.ts';
import type { Paxos } from '../bugs/index.ts';
import type { PaxosRecord } from '../records.ts';
import type { PaxosState } from '../state.ts';

/** Formats Paxos for transcripts: ballots as `round.node`, and slots as `slot:value@ballot`. */
export function createPaxosText(consensus: Paxos): TranscriptText<PaxosState, PaxosMessage> {
  return {
    consensus,
    message: formatMessage,
    record: (record) => formatRecord(record as PaxosRecord),
    state: (state) => [formatState(state), ...formatLog(state)],
  };
}

function formatMessage(message: PaxosMessage): string {
  switch (message.kind) {
    case 'probe':
      return `probe ${formatBallot(message.ballot)} from ${message.from}`;
    case 'probed': {
      const answer = message.granted ? 'granted' : 'refused';
      return `probed ${answer}, promised ${formatBallot(message.promised)}`;
    }
    case 'behind':
      return `behind, chosen to ${message.chosen}`;
    case 'prepare':
      return `prepare ${formatBallot(message.ballot)} from ${message.from}${message.released.round === 0 ? '' : `, in place of ${formatBallot(message.released)}`}`;
    case 'promise': {
      const reports = message.reports.map(([slot, round, node, command]) =>
        formatValue(slot, command, { round, node }),
      );
      const more =
        message.next === 0 ? '' : `, ${message.goesOn ? 'goes on' : 'more'} from ${message.next}`;
      return `promise ${formatBallot(message.ballot)} [${reports.join(' ')}]${more}`;
    }
    case 'accept': {
      const { ballot, from, commands, chosen } = message;
      return `accept ${formatValues(from, commands, ballot)}, chosen to ${chosen}`;
    }
    case 'accepted':
      return `accepted ${message.from}@${formatBallot(message.ballot)}`;
    case 'reject':
      return `reject ${formatBallot(message.ballot)}, promised ${formatBallot(message.promised)}`;
    case 'heartbeat':
      return `heartbeat ${formatBallot(message.ballot)} #${message.round}, chosen to ${message.chosen}`;
    case 'heard':
      return `heard #${message.round}`;
    case 'take-over':
      return `take over from ${formatBallot(message.ballot)}, chosen to ${message.chosen}`;
    case 'knows':
      return `knows ${message.chosen} to be chosen`;
    case 'catch-up':
      return `catch-up from ${message.from}${message.index === 0 ? '' : `, snapshot ${message.index} at ${message.offset}`}`;
    case 'chosen':
      return `chosen ${message.values.map(([round, node, command], at) => formatValue(message.from + at, command, { round, node })).join(' ')}`;
    case 'snapshot':
      return `snapshot ${message.index} at ${message.offset} of ${message.total}: ${message.bytes}`;
  }
}

function formatRecord(record: PaxosRecord): string {
  switch (record.kind) {
    case 'promise':
      return `promise ${formatBallot(record.ballot)}`;
    case 'accept':
      return `accept ${formatValues(record.from, record.commands, record.ballot)}`;
    case 'learn':
      return `learn ${record.values.map(([round, node, command], at) => formatValue(record.from + at, command, { round, node })).join(' ')}`;
  }
}

function formatState({ role, promised, chosen, leader, log, configurations }: PaxosState): string {
  const follows = role.kind === 'following' ? ` ${leader ?? 'no leader'}` : '';
  const base = log.base === 0 ? '' : `, compacted to ${log.base}`;
  const members = configurations
    .filter(({ slot }) => slot > 0)
    .map(({ from, members }) => `, members ${members.join(',')} from ${from}`);
  return `${role.kind}${follows}, promised ${formatBallot(promised)}, chosen to ${chosen}${base}${members.join('')}`;
}

function formatLog({ log }: PaxosState): string[] {
  const slots = log.entries.map((entry, at) =>
    entry === undefined
      ? `${log.base + 1 + at}:-`
      : formatValue(log.base + 1 + at, entry.command, entry.ballot),
  );
  return slots.length === 0 ? [] : [`log ${slots.join(' ')}`];
}

function formatValues(from: number, commands: readonly Command[], ballot: Ballot): string {
  return commands.map((command, at) => formatValue(from + at, command, ballot)).join(' ');
}

function formatValue(slot: number, command: Command, ballot: Ballot): string {
  return `${slot}:${formatCommand(command)}@${formatBallot(ballot)}`;
}

function formatCommand(command: Command): string {
  if (isReconfiguration(command)) return `members(${command.members.join(',')})`;
  return typeof command === 'string' ? command : 'no-op';
}

function formatBallot({ round, node }: Ballot): string {
  return round === 0 ? '0' : `${round}.${node}`;
}
