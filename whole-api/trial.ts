// For `dtest try`: shows the generated requests that a service never accepts.
import { listWrites } from '../core/api/script.ts';
import type { RawExchange } from '../core/history/event.ts';
import { maskSecrets } from '../core/secrets/mask.ts';
import { shorten } from '../core/visible-text.ts';
import { count, plural } from '../reports/format.ts';
import type { Execution } from '../runner/execution.ts';
import type { Trial, TrialResult } from '../runner/procedure.ts';
import { type Exchange, getCompleteTranscript, hasTranscript } from './observations/transcript.ts';
import { perform } from './phases.ts';
import { listAcceptedOperations } from './judge/gaps.ts';

export const trial: Trial = {
  did: 'send generated requests',
  doing: 'sending generated requests',
  expected: 'accepted writes',
  perform: (run) => perform(run, 'trial'),
  assess,
};

function assess(execution: Execution): TrialResult {
  const transcript = getCompleteTranscript(execution);
  if (typeof transcript === 'string')
    return { came: transcript, result: execution.cutShort === null ? 'wrong' : 'unclear' };
  const accepted = listAcceptedOperations(transcript);
  const sent = Map.groupBy(listWrites(transcript.steps), ({ operation }) => operation);
  const total = (hasTranscript(execution) ? execution.scope?.focus.length : undefined) ?? sent.size;
  const unsent = total > sent.size ? `, and ${count(total - sent.size)} were not sent` : '';
  const came = `${count(accepted.size)} of ${plural(total, 'write operation')} were accepted${unsent}`;
  const result = accepted.size === 0 ? 'wrong' : 'good';
  const exchanges = [...sent]
    .filter(([operation]) => !accepted.has(operation))
    .flatMap(([, writes]) =>
      selectTelling(writes.flatMap(({ id }) => transcript.exchanges.get(id) ?? [])),
    )
    .map(({ text, answers: [answer] }): RawExchange => ({
      request: shorten(maskSecrets(text), 200),
      response: shorten(maskSecrets(`${answer?.status} ${JSON.stringify(answer?.body)}`), 200),
    }));
  if (exchanges.length === 0) return { came, result };
  const next =
    'to test the others, write requests that they accept into a .http file, and name it in `api.examples`; --verbose shows a refusal of each';
  const lacksCredentials = transcript.exchanges
    .values()
    .every(({ answers }) => [401, 403].includes(answers[0]?.status ?? 0));
  return {
    came,
    result,
    exchanges,
    next: lacksCredentials ? 'put the credentials in `api.headers`' : next,
  };
}

/** The last request has learned the most, but a 404 may only mean that it named no object. */
function selectTelling(exchanges: readonly Exchange[]): Exchange[] {
  const telling = exchanges.findLast(({ answers }) => answers[0]?.status !== 404);
  return telling === undefined ? exchanges.slice(-1) : [telling];
}
