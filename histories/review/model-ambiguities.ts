// The names of operations rarely determine their model.
import { hasVersion } from '../../checkers/models/versioned-register.ts';
import { anyAccounts } from '../../checkers/bank.ts';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { someEvent } from '../check/accesses.ts';
import { type Ambiguity, type Reading, ifSo } from '../mapping/ambiguity.ts';
import { minRecordedOperations } from '../record.ts';
import {
  type CheckedHistory,
  confirmGuess,
  isGuessed,
  singleValueModels,
} from './checked-history.ts';
import { type Verdict, getEvidence } from '../../core/verdict/verdict.ts';

/** Lists the other models that have a history's operations. A weaker guarantee is only a hint. */
export function* listModelAmbiguities(history: CheckedHistory): Generator<Ambiguity> {
  const { chosen, events, format, options, verdict } = history;
  const ask = (kind: Ambiguity['kind'], question: string, reading: Reading): Ambiguity => ({
    question,
    assumed: confirmGuess(history),
    alternatives: ifSo(reading),
    threatens: 'invalid',
    kind,
  });
  const isRegister = chosen.model === 'register' || chosen.model === 'cas-register';
  if (isRegister && format.startsWith('jepsen') && hasLateNilRead(events, options.init)) {
    const question = 'stricter than Jepsen: should reads of nil be ignored, as in Knossos?';
    yield ask('unlikely', question, { nilReads: 'unknown' });
  }
  if (!chosen.guessed) return;
  const hasVersions = ({ phase, value }: OpEvent): boolean => phase === 'ok' && hasVersion(value);
  if (singleValueModels.has(chosen.model) && someEvent(events, hasVersions))
    yield ask('exclusive', 'do the results have the versions of their keys?', {
      model: 'versioned-register',
    });
  switch (chosen.model ?? chosen.names.join()) {
    case 'kv-string':
      if (!someEvent(events, ({ op }) => op === 'cas')) break;
      yield ask('independent', 'is an absent key null, and not ""?', { model: 'kv' });
      break;
    case 'fifo-queue':
      yield ask('independent', 'does dequeue return the smallest element?', {
        model: 'priority-queue',
      });
      yield ask('unlikely', 'may the queue deliver in any order?', { checker: 'unordered-queue' });
      break;
    case 'stack': {
      // No other model has these operations, and a short history often fits a renamed one by chance.
      const kind = isLong(events) ? 'independent' : 'unlikely';
      const rename = ['push=enqueue', 'pop=dequeue'];
      yield ask(isGuessed(history) ? 'independent' : kind, 'is this a queue?', {
        rename,
        model: 'fifo-queue',
      });
      yield ask(kind, 'does pop return the smallest element?', { rename, model: 'priority-queue' });
      break;
    }
    case 'mutex':
      yield ask('independent', 'may the holder acquire the lock again?', {
        model: 'reentrant-mutex',
      });
      break;
    case 'fenced-mutex':
      yield ask('unlikely', 'does acquire return something other than a fencing token?', {
        model: 'mutex',
      });
      break;
    case 'boolean-set':
    case 'boolean-whole-set':
      if (someEvent(events, isUpdateWithoutEffect)) break;
      yield ask('independent', 'does true only acknowledge an update?', {
        model: chosen.model === 'boolean-set' ? 'set' : 'whole-set',
      });
      break;
    case 'counter':
      for (const pair of history.flags.rename?.filter((each) => each.endsWith('=add')) ?? []) {
        yield ask('unlikely', 'is the value of an add its new sum?', {
          rename: [pair.replace(/add$/, 'increment')],
        });
      }
      yield ask('unlikely', 'may reads of the counter be stale?', {
        checker: 'counter-bounds',
        options: { staleReads: 'allow' },
      });
      break;
    case 'bank':
      if (options.accounts !== undefined || !isAbout(verdict, 'wrongAccounts')) break;
      yield ask('dominant', 'may accounts appear and disappear?', {
        options: { accounts: [anyAccounts] },
      });
      break;
    default:
  }
}

function isLong(events: Iterable<HistoryEvent>): boolean {
  let operations = 0;
  return someEvent(
    events,
    ({ phase }) => phase === 'invoke' && ++operations >= minRecordedOperations,
  );
}

function isUpdateWithoutEffect({ op, phase, value }: OpEvent): boolean {
  const result = Array.isArray(value) ? (value[1] as Json) : value;
  return phase === 'ok' && (op === 'add' || op === 'remove') && result === false;
}

/**
 * Whether a read of nil may be part of a violation. If the registers start empty, a read that began
 * before any operation returned a value can be linearized first.
 */
function hasLateNilRead(events: Iterable<HistoryEvent>, init: Json = null): boolean {
  const lateProcesses = new Set<number>();
  let hasValue = init !== null;
  return someEvent(events, ({ process, phase, op, value }) => {
    if (phase === 'invoke' && hasValue) lateProcesses.add(process);
    if (phase !== 'ok') return false;
    if (op === 'read' && value === null) return lateProcesses.has(process);
    hasValue = true;
    return false;
  });
}

function isAbout(verdict: Verdict, kind: string): boolean {
  const evidence = getEvidence(verdict);
  return evidence.kind === 'examples' && evidence.worstKind === kind;
}
