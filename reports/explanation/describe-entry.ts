import { type FaultEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import { describeFault } from '../../core/fault-spans.ts';
import { formatBriefly } from '../../core/state-summary.ts';
import { duration } from '../format.ts';
import type { Entry, Message, NodeStep } from './run-trace.ts';

/** Names the actor of a trace entry: a node, a client or `fault`. */
export function describeActor(entry: Entry): string {
  if (entry.kind !== 'event') return entry.node;
  return isFaultEvent(entry.event) ? 'fault' : `client ${entry.event.process}`;
}

/** Describes what happened in a trace entry. */
export function describeEntry(entry: Entry): string {
  switch (entry.kind) {
    case 'event':
      return isFaultEvent(entry.event) ? faultText(entry.event) : eventText(entry.event);
    case 'turn':
      return turnText(entry, entry.timeNs);
    case 'sent':
      return `sends ${messageText(entry.message)} to ${entry.message.to}, not received`;
    case 'ended':
      return `stops: ${entry.text}`;
    case 'note':
    case 'disk':
      return entry.text;
  }
}

function faultText(event: FaultEvent): string {
  const phase = {
    begin: 'injecting: ',
    active: '',
    heal: 'healed: ',
    end: 'healed: ',
    failed: 'failed: ',
  }[event.phase];
  return `${phase}${describeFault(event)}`;
}

/** Formats an invocation: `write 5 of key 2`. */
export function formatInvocation({ op, key, value }: OpEvent): string {
  return `${op}${value === null ? '' : ` ${formatBriefly(value)}`}${key === undefined ? '' : ` of key ${key}`}`;
}

/** Formats a completion: `ok, 5` or `failed (timeout)`. */
export function formatCompletion({ phase, value, error, reason }: OpEvent): string {
  if (phase === 'ok') return `ok, ${value === null ? 'null' : formatBriefly(value)}`;
  return `${phase === 'fail' ? 'failed' : 'indeterminate'} (${error ?? reason ?? 'no reason'})`;
}

function eventText(event: OpEvent): string {
  if (event.phase === 'invoke')
    return `sends ${formatInvocation(event)} to ${event.node ?? 'the cluster'}`;
  return `${formatInvocation({ ...event, value: null })}: ${formatCompletion(event)}`;
}

const maxMessages = 4;

function turnText({ got, changes, isRestart }: NodeStep, timeNs: number): string {
  const news = changes.join('; ');
  if (isRestart) return `restarts${news === '' ? ' with the same state' : `; changed: ${news}`}`;
  const hidden = got.length > maxMessages ? [`${got.length - maxMessages} more`] : [];
  const all = [...got.slice(0, maxMessages).map((each) => arrivalText(each, timeNs)), ...hidden];
  if (all.length === 0) return news;
  return `receives ${all.join(' and ')}${news === '' ? '' : ` ⇒ ${news}`}`;
}

/** A message that took longer than this is reported as delayed. */
const lateNs = 25e6;

function arrivalText(message: Message, timeNs: number): string {
  const { from, sentNs, isUnsynced, arrivals } = message;
  const notes = [
    ...(timeNs - sentNs > lateNs ? [`${duration((timeNs - sentNs) / 1e6)} old`] : []),
    ...(isUnsynced ? ['sent with writes unsynced'] : []),
    ...(arrivals > 1 ? ['delivered twice'] : []),
  ];
  return `${messageText(message)} from ${from}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`;
}

function messageText({ kind, fields }: Message): string {
  return fields === '' ? kind : `${kind} {${fields}}`;
}
