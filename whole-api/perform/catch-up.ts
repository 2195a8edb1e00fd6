// Says how long a difference must last, because a service may restore or renew a value by itself.
import { isAccepted } from '../../core/api/description.ts';
import { listWrites } from '../../core/api/script.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Difference, ObservedDifference, Transcript } from '../observations/transcript.ts';
import { defaultSettleMs } from './reader.ts';

/** A background job may need much longer than `--settle` to restore a value. */
const jobMs = { virtual: 180_000, real: 30_000 };
/** A token or a rounded time may change once in a minute, and have done so during the fault. */
const renewalMs = 65_000;

/** Returns the time for which a difference must last if `--settle` is not given. */
export function getCatchUpMs(
  difference: ObservedDifference,
  transcript: Pick<Transcript, 'steps' | 'exchanges'>,
  hasVirtualTime: boolean,
): number {
  if (hasVirtualTime) return jobMs.virtual;
  if (difference.across !== 'fault') return jobMs.real;
  if (wasAcknowledged(difference, transcript)) return defaultSettleMs;
  return isText(difference.before) && isText(difference.after) ? renewalMs : jobMs.real;
}

/** Whether a text has taken a third value without any write or fault. A number may count, which proves nothing. */
export function hasChangedAgain(seen: Difference, later: Difference): boolean {
  const values = [seen.before, seen.after, later.after];
  return seen.field === later.field && values.every(isText) && new Set(values).size === 3;
}

/** Whether a write has sent the former value of a field, and its answer has had it. No job computes such a value. */
function wasAcknowledged(
  { field, before, after }: Difference,
  { steps, exchanges }: Pick<Transcript, 'steps' | 'exchanges'>,
): boolean {
  if (before === undefined || after === undefined) return false;
  const name = field.split('.').at(-1) ?? '';
  const hasValue = (value: Json | undefined): boolean => {
    if (isObject(value) && value[name] === before) return true;
    return typeof value === 'object' && Object.values(value ?? {}).some(hasValue);
  };
  return listWrites(steps).some(({ id, args }) => {
    const answer = exchanges.get(id)?.answers[0];
    return isAccepted(answer) && hasValue(args) && hasValue(answer?.body);
  });
}

function isText(value: Json | undefined): boolean {
  return typeof value === 'string' && Number.isNaN(Number(value));
}
