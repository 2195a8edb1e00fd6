// What a run of the workload `api` has exercised.
import { learnNoise, listDifferences } from '../observations/answers.ts';
import { type ApiDescription, type Shape, isAccepted } from '../../core/api/description.ts';
import { type ScriptedRequest, listWrites } from '../../core/api/script.ts';
import { type Transcript, listReferences } from '../observations/transcript.ts';
import { type RecordEntry, createUntried } from '../../core/verdict/obligations.ts';
import type { TwinExamination } from './twin.ts';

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
  raced: ReadonlySet<string> = new Set(),
): RecordEntry[] {
  const { steps, compared, survey } = transcript;
  const reads = selectAccepted(listReads(transcript), transcript);
  const counted = [
    ...selectAccepted(listWrites(steps), transcript),
    ...reads.filter(({ id }) => compared.has(id)),
  ];
  const names = new Set(counted.map(({ operation }) => operation)).union(raced);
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
    ...operations
      .filter(({ name }) => names.has(name))
      .flatMap(({ name, shape }) => listUnsentFields(shape).map((field) => `${field} of ${name}`))
      .map((name) => ({ ...entry, name: `the field ${name}`, exercised: 0, reason: whyUnsent })),
  ];
}

const whyUnsent = 'never sent, because it takes an address and has no `example`';

/** Lists the names of the fields, at any depth, that no request has. */
export function listUnsentFields(root: Shape): string[] {
  const names = new Set<string>();
  // The loop also visits what it adds, and each shape of a cycle only once.
  const shapes = new Set([root]);
  for (const shape of shapes) {
    for (const item of shape.kind === 'list' ? [shape.item, ...(shape.leading ?? [])] : [])
      shapes.add(item);
    for (const option of shape.kind === 'choice' ? shape.options : []) shapes.add(option);
    for (const field of shape.kind === 'record' ? shape.fields : []) {
      if (field.presence === 'never') names.add(field.name);
      else shapes.add(field.shape);
    }
  }
  return [...names];
}

/** The outcomes of the comparisons that need control runs. Each is undefined if it was not due. */
interface ControlOutcomes {
  readonly twin: TwinExamination | undefined;
  readonly crash: 'same' | 'incomparable' | undefined;
}

function listGuessEntries(twin: TwinExamination | undefined): RecordEntry[] {
  if (twin?.kind !== 'same' || twin.lacksGuesses !== true) return [];
  const name = 'comparing the requests that guess an identifier with a run without faults';
  const reason = 'a fault made a sequence skip numbers, so they name other objects there';
  return [createUntried(name, reason, 'declaration')];
}

/** Has an entry for each comparison. A run owes every one that its faults and its nodes allow. */
export function listComparisonEntries(
  { steps, comparisons }: Transcript,
  { twin, crash }: ControlOutcomes,
  isGenerated: boolean,
): RecordEntry[] {
  const owe = (name: string, isMade: boolean, reason: string): RecordEntry => ({
    kind: 'declaration',
    name,
    isRequired: true,
    ...(isMade ? { exercised: 1 } : { exercised: 0, reason }),
  });
  const twinName = 'comparing later answers with a run without faults';
  const crashName = 'a crash within a request';
  const whyNoTwin = steps.some(({ kind }) => kind === 'crash')
    ? 'a run with a crash has no such twin'
    : 'no write was accepted, or no request followed a fault';
  const whyNoComparison =
    twin?.kind === 'incomparable' && twin.write !== undefined
      ? `${twin.write} had no answer, or went another way by chance; list it in \`api.without\``
      : 'a control run or every later request failed';
  // The steps of a finding may have only a read that is refused, as it should be.
  const ofReads = [...(isGenerated ? comparisons : [])].map(([across, reads]) =>
    across === 'fault'
      ? owe('comparing answers across a fault', reads > 0, 'no accepted read was steady')
      : owe(
          'comparing the answers of replicas',
          reads > 0,
          'even without data, they differ in every read; if only one node serves, use --nodes 1',
        ),
  );
  return [
    ...ofReads,
    twin === undefined
      ? createUntried(twinName, whyNoTwin, 'declaration')
      : owe(twinName, twin.kind !== 'incomparable', whyNoComparison),
    ...listGuessEntries(twin),
    crash === undefined
      ? createUntried(
          crashName,
          'it needs a simulated program with files, and --nemesis ambush:kill',
          'declaration',
        )
      : owe(crashName, crash === 'same', 'a control run or a read failed'),
  ];
}

/** Whether the requests at the end of a finding's steps were sent and compared. A fix may rule them out. */
export function hasReachedEnd({ steps, exchanges, compared }: Transcript): boolean {
  const last = steps.at(-1);
  if (last?.kind === 'write') return exchanges.has(last.id);
  if (last === undefined || !('reads' in last)) return false;
  const isForTwin = last.kind === 'compare' && last.pausesMs !== undefined;
  return last.reads.some(({ id }) => (isForTwin ? exchanges : compared).has(id));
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
