import type { Clock } from '../../core/time/clock.ts';
import type { Outcome } from '../../core/history/event.ts';
import type { IndeterminateReason } from '../../core/history/reason.ts';
import { type Wire, attempt } from './attempt.ts';
import { type AttemptResult, type RespOperation, toOutcome } from './operations.ts';

/** A client session (Ongaro, dissertation §6.3), opened on first use. */
export interface RespSession {
  readonly wire: Wire;
  /** The timeout of one write, across all its attempts. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Returns the additional delay before a retry. */
  readonly nextStallMs: () => number;
  id: number | undefined;
  /** The sequence number of the last write. */
  sequence: number;
}

/** The delay between two attempts at a write. */
const retryDelayMs = 20;

/** The maximum fraction of the timeout that one attempt may use, which leaves time for retries. */
const maxAttemptFraction = 1 / 4;

/**
 * Retries a write until it is decided or times out. All attempts share one sequence number, so at
 * most one takes effect, and none can once the next write has.
 */
export async function writeInSession(
  session: RespSession,
  operation: RespOperation,
): Promise<Outcome> {
  const { clock, timeoutMs } = session;
  const nowMs = (): number => clock.nowNs() / 1e6;
  const endMs = nowMs() + timeoutMs;
  session.sequence += 1;
  let doubt: IndeterminateReason | undefined;
  for (;;) {
    const result = await attemptInSession(session, operation, endMs);
    if (result.kind === 'done') return result.outcome;
    if (result.kind !== 'refused') doubt = result.reason;
    // Retrying an indeterminate write in a new session could apply it twice.
    const isOver = doubt !== undefined && session.id === undefined;
    const delayMs = retryDelayMs + session.nextStallMs();
    if (isOver || nowMs() + delayMs >= endMs) {
      // A rejection of the last attempt does not resolve earlier indeterminate ones.
      if (doubt !== undefined) return { phase: 'info', reason: doubt, error: result.error };
      return toOutcome(operation, result);
    }
    await clock.sleep(delayMs);
  }
}

async function attemptInSession(
  session: RespSession,
  operation: RespOperation,
  endMs: number,
): Promise<AttemptResult> {
  if (session.id === undefined) {
    const opened = await open(session, endMs);
    if (opened !== undefined) return opened;
  }
  const untilMs = Math.min(
    endMs,
    session.clock.nowNs() / 1e6 + session.timeoutMs * maxAttemptFraction,
  );
  const use = ['SESSION', 'USE', String(session.id), String(session.sequence)];
  const result = await attempt(session.wire, operation, untilMs, [use]);
  const isExpired = result.kind === 'refused' && result.error.startsWith('NOSESSION');
  // After an unexpected reply, it is unknown whether the write used the session.
  if (isExpired || result.kind === 'surprise') session.id = undefined;
  return result;
}

/**
 * Opening a session changes no key, so a failure is definite. It may use all the remaining time,
 * since otherwise it could never succeed on links that are slower than one attempt's limit.
 */
async function open(session: RespSession, untilMs: number): Promise<AttemptResult | undefined> {
  const answer = await session.wire.ask([['SESSION', 'OPEN']], untilMs);
  if (answer.kind === 'unsent') return { ...answer, kind: 'refused', reason: 'unreachable' };
  if (answer.kind === 'lost') return { ...answer, kind: 'refused' };
  const [reply] = answer.replies;
  if (reply?.kind !== 'integer') {
    const error = `no session was opened: ${JSON.stringify(reply)}`;
    return { kind: 'refused', reason: 'refused', error };
  }
  session.id = reply.value;
  return undefined;
}
