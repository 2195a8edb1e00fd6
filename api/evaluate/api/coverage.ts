// What a run of the workload `api` has exercised.
import { learnNoise, listDifferences } from '../../../checkers/api-answers.ts';
import { type ApiDescription, isAccepted } from '../../../core/api/description.ts';
import {
  type ScriptedRequest,
  type Transcript,
  listReferences,
  listWrites,
} from '../../../core/api/script.ts';
import type { RecordEntry } from '../../../core/verdict/obligations.ts';

function listReads({ steps }: Transcript): ScriptedRequest[] {
  return steps.flatMap((step) => ('reads' in step ? step.reads : []));
}

function selectAccepted(
  requests: readonly ScriptedRequest[],
  { exchanges }: Transcript,
): ScriptedRequest[] {
  return requests.filter(({ id }) => isAccepted(exchanges.get(id)?.answers[0]));
}

export function countWrites(transcript: Transcript): Readonly<Record<'sent' | 'accepted', number>> {
  const writes = listWrites(transcript.steps).filter(({ id }) => transcript.exchanges.has(id));
  return { sent: writes.length, accepted: selectAccepted(writes, transcript).length };
}

/** Has an entry for each operation. A write counts once it was accepted, and a read once such an answer was compared. */
export function listOperationEntries(
  { operations, omitted }: ApiDescription,
  transcript: Transcript,
): RecordEntry[] {
  const { steps, compared, survey } = transcript;
  const reads = selectAccepted(listReads(transcript), transcript);
  const counted = [
    ...selectAccepted(listWrites(steps), transcript),
    ...reads.filter(({ id }) => compared.has(id)),
  ];
  const names = new Set(counted.map(({ operation }) => operation));
  const entry = { kind: 'request', isRequired: false } as const;
  return [
    ...operations.map(({ name }): RecordEntry => {
      if (names.has(name)) return { ...entry, name, exercised: 1 };
      const isNoise = survey.restart.operations.includes(name) || transcript.unstable.has(name);
      const wasAccepted = reads.some(({ operation }) => operation === name);
      const reason = isNoise
        ? 'not compared, because it changes by itself'
        : wasAccepted
          ? 'not compared'
          : 'never accepted';
      return { ...entry, name, exercised: 0, reason };
    }),
    ...omitted.map(({ name, reason }) => ({ ...entry, name, exercised: 0, reason })),
  ];
}

/** Whether a compared read has shown a write: it found an object by a returned identifier, or its answer has changed. */
export function hasSeenWrite(transcript: Transcript): boolean {
  const { exchanges, compared, survey } = transcript;
  const sent = listReads(transcript).flatMap((read) => {
    const exchange = exchanges.get(read.id);
    return exchange === undefined ? [] : { ...read, ...exchange };
  });
  const masks = { noises: [learnNoise(sent)], processes: [survey.restart] };
  return [...Map.groupBy(sent, ({ text }) => text).values()].some((same) =>
    same.some(({ id, operation, args, answers: [answer] }) => {
      const [first] = same[0]?.answers ?? [];
      if (!compared.has(id) || answer === undefined || first === undefined) return false;
      if (isAccepted(answer) && listReferences(args).length > 0) return true;
      return listDifferences(operation, [first, answer], masks).length > 0;
    }),
  );
}
