// Says how long a difference must last, because a service may restore or renew a value by itself.
import { isAccepted } from '../../core/api/description.ts';
import { listWrites } from '../../core/api/script.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Difference, ObservedDifference, Transcript } from '../observations/transcript.ts';

/** A background job may need much longer than `--settle` to restore a value. */
const jobMs = { virtual: 180_000, real: 30_000 };
/** A token or a rounded time may change once in a minute, and have done so during the fault. */
const renewalMs = 65_000;

type Writes = Pick<Transcript, 'steps' | 'exchanges'>;

/** Returns the time for which a difference must last if `--settle` is not given. */
export function getCatchUpMs(
  seen: ObservedDifference,
  writes: Writes,
  hasVirtualTime: boolean,
): number {
  if (hasVirtualTime) return jobMs.virtual;
  return mayBeRenewed(seen, writes) ? renewalMs : jobMs.real;
}

/** Whether a text of the service's own has taken a third value, without any write or fault. */
export function isRenewed(seen: ObservedDifference, later: Difference, writes: Writes): boolean {
  const isThird = isText(later.after) && ![seen.before, seen.after].includes(later.after);
  return seen.field === later.field && isThird && mayBeRenewed(seen, writes);
}

/** A number may count after it was reset, and a value that the client has written must stay. */
function mayBeRenewed(seen: ObservedDifference, writes: Writes): boolean {
  const { across, before, after } = seen;
  return across === 'fault' && isText(before) && isText(after) && !wasWritten(seen, writes);
}

/** Whether an accepted write has sent the former value of a field. */
function wasWritten({ field, before }: Difference, { steps, exchanges }: Writes): boolean {
  const name = field.split('.').at(-1) ?? '';
  const hasValue = (value: Json | undefined): boolean => {
    if (isObject(value) && value[name] === before) return true;
    return typeof value === 'object' && Object.values(value ?? {}).some(hasValue);
  };
  return listWrites(steps).some(
    ({ id, args }) => isAccepted(exchanges.get(id)?.answers[0]) && hasValue(args),
  );
}

function isText(value: Json | undefined): boolean {
  return typeof value === 'string' && Number.isNaN(Number(value));
}
