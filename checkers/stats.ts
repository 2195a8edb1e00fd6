import type { CheckStream, Checker } from '../core/verdict/checker.ts';
import { isFaultEvent } from '../core/history/event.ts';
import type { Verdict } from '../core/verdict/verdict.ts';

/**
 * Detects vacuous runs, in which some kind of operation never succeeded. The verdict is then
 * `unknown`, not `invalid`: an unavailable system violates no safety guarantee.
 */
export const stats: Checker = {
  name: 'stats',
  summary: 'every kind of operation succeeded at least once',
  check(history) {
    const stream = createStatsStream();
    for (const event of history.events()) stream.next(event);
    return stream.end();
  },
  stream: createStatsStream,
};

/** Counts operations by kind and outcome; one without a completion counts as `info`. */
function createStatsStream(): CheckStream {
  const counts = new Map<string, Count>();
  const open = new Map<number, Count>();
  return {
    next(event) {
      if (isFaultEvent(event)) return null;
      const { process, phase, op } = event;
      const begun = open.get(process);
      if (phase === 'invoke') {
        if (begun !== undefined) begun.info++;
        let count = counts.get(op);
        if (count === undefined) counts.set(op, (count = { ok: 0, fail: 0, info: 0 }));
        open.set(process, count);
      } else if (begun !== undefined) {
        begun[phase]++;
        open.delete(process);
      }
      return null;
    },
    end() {
      for (const count of open.values()) count.info++;
      return buildVerdict(Object.fromEntries(counts));
    },
  };
}

type Count = Record<'ok' | 'fail' | 'info', number>;

function buildVerdict(counts: Readonly<Record<string, Count>>): Verdict {
  const kinds = Object.entries(counts);
  const never = kinds.filter(([, { ok }]) => ok === 0).map(([op]) => op);
  const details = { operations: counts };
  if (kinds.length === 0) {
    return { checker: 'stats', valid: 'unknown', summary: 'there were no operations', details };
  }
  if (never.length > 0) {
    const summary = `no ${never.join(' and no ')} ever succeeded, so nothing is known about it`;
    return { checker: 'stats', valid: 'unknown', summary, details };
  }
  const total = kinds.reduce((sum, [, { ok }]) => sum + ok, 0);
  const summary = `${total} operations succeeded, at least one of every kind`;
  return { checker: 'stats', valid: 'valid', summary, details };
}
