// For `dtest try`: shows the generated requests that a service never accepts.
import { isAccepted } from '../core/api/description.ts';
import { listWrites } from '../core/api/script.ts';
import type { RawExchange } from '../core/history/event.ts';
import { maskExternalText } from '../core/secrets/mask.ts';
import { shorten } from '../core/visible-text.ts';
import { count, plural } from '../reports/format.ts';
import type { Execution } from '../runner/execution.ts';
import type { Trial, TrialResult } from '../runner/procedure.ts';
import { countWrites } from './judge/coverage.ts';
import { getCompleteTranscript } from './observations/transcript.ts';

export const trial: Trial = {
  did: 'send generated requests',
  doing: 'sending generated requests',
  expected: 'accepted writes',
  assess,
};

function assess(execution: Execution): TrialResult {
  const transcript = getCompleteTranscript(execution);
  if (typeof transcript === 'string') return { came: transcript, result: 'wrong' };
  const { sent, accepted } = countWrites(transcript);
  const came = `${count(accepted)} of ${plural(sent, 'generated write')} were accepted`;
  const refused = [...Map.groupBy(listWrites(transcript.steps), ({ operation }) => operation)]
    .map(([operation, writes]) => ({
      operation,
      exchanges: writes.flatMap(({ id }) => transcript.exchanges.get(id) ?? []),
    }))
    .filter(
      ({ exchanges }) =>
        exchanges.length > 0 && !exchanges.some(({ answers }) => isAccepted(answers[0])),
    )
    .sort((one, other) => other.exchanges.length - one.exchanges.length);
  const result = accepted === 0 ? 'wrong' : 'good';
  if (refused.length === 0) return { came, result };
  const exchanges = refused.flatMap((each) =>
    each.exchanges.slice(-1).map(({ text, answers: [answer] }): RawExchange => ({
      request: maskExternalText(shorten(text, 200)),
      response: maskExternalText(shorten(`${answer?.status} ${JSON.stringify(answer?.body)}`, 200)),
    })),
  );
  const next = `${refused[0]?.operation}${refused.length > 1 ? ` and ${count(refused.length - 1)} more` : ''} refused every request; \`api.headers\`, or a .http file of accepted requests in \`api.examples\`, may help`;
  return { came, result, exchanges, next };
}
