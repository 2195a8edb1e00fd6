// Decides a run of the workload `api`. The run itself only suspects: whatever looks wrong is repeated on new
// processes, told from noise, and shrunk.
import type { JsonObject } from '../../core/json.ts';
import type { RecordEntry } from '../../core/verdict/obligations.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { count, plural } from '../../reports/format.ts';
import type { Execution } from '../../runner/execution.ts';
import { examineReads } from './changed-reads.ts';
import { Controls } from './controls.ts';
import {
  countWrites,
  hasReachedEnd,
  hasSeenWrite,
  listComparisonEntries,
  listOperationEntries,
} from './coverage.ts';
import { type Finding, declareIntended, describeDifference, nameRule } from './finding.ts';
import { findGap, listAcceptedOperations } from './gaps.ts';
import { examineCrash } from './torn-request.ts';
import { examineTwin, hasLaterRequest } from './twin.ts';
import type { JudgeContext, ProcedureVerdict } from '../../runner/procedure.ts';
import {
  type ApiExecution,
  type Scope,
  type Transcript,
  hasTranscript,
} from '../observations/transcript.ts';
import {
  doubtStopped,
  examineSearch,
  judgeRepetition,
  listRaceEntries,
  summarizeSearch,
} from './races.ts';
import { type RaceRecord, type RaceSearch, getRaces } from '../races/record.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

interface ApiExamination {
  readonly verdict: Verdict;
  readonly record: readonly RecordEntry[];
}

const checker = 'api';

/** A simulated failure is run again to confirm and to save it, which need not repeat its controls. */
const latestFailures = new Map<string, ApiExamination>();
const maxKeptFailures = 8;

export async function judge(
  execution: Execution,
  context: JudgeContext,
): Promise<ProcedureVerdict> {
  const { verdict, record } = hasTranscript(execution)
    ? await examineExecution(execution, context)
    : { verdict: summarizeAbandoned(execution), record: [] };
  return { checker: { ...context.checker, check: () => verdict }, record };
}

async function examineExecution(
  execution: ApiExecution,
  context: JudgeContext,
): Promise<ApiExamination> {
  const {
    transcript,
    scope,
    cutShort,
    facts: { checksum },
  } = execution;
  const races = getRaces(execution);
  const search = races?.kind === 'search' ? races : undefined;
  const { plan, signal } = context;
  const key = JSON.stringify([plan, checksum]);
  const known = latestFailures.get(key);
  if (known !== undefined) return known;
  const controls = new Controls(context, transcript);
  const { verdict, record } =
    cutShort === null
      ? await examineAll(transcript, controls, { scope, races })
      : { verdict: summarizeUnfinished(transcript, search, cutShort), record: [] };
  const operations =
    scope === undefined ? [] : listOperationEntries(scope, transcript, search?.operations);
  const examination = { verdict, record: [...operations, ...record, ...listRaceEntries(races)] };
  if (verdict.valid === 'invalid' && checksum !== undefined && signal?.aborted !== true) {
    if (latestFailures.size >= maxKeptFailures) latestFailures.clear();
    latestFailures.set(key, examination);
  }
  return examination;
}

/** After a confirmed race, only the differences that the run itself has seen are worth further control runs. */
async function examineAll(
  transcript: Transcript,
  controls: Controls,
  { scope, races }: { readonly scope: Scope | undefined; readonly races: RaceRecord | undefined },
): Promise<ApiExamination> {
  if (races === undefined || races.kind === 'skipped')
    return examineFaults(transcript, controls, scope);
  if (races.kind !== 'search') return { verdict: judgeRepetition(races, controls), record: [] };
  const ofRaces = await examineSearch(races, controls);
  if (ofRaces?.valid === 'invalid' && transcript.differences.length === 0)
    return { verdict: ofRaces, record: [] };
  controls.problem = undefined;
  const { verdict, record } = await examineFaults(transcript, controls, scope, races);
  if (verdict.valid !== 'invalid') return { verdict: ofRaces ?? verdict, record };
  if (ofRaces?.valid !== 'invalid') return { verdict, record };
  const parts = [verdict, ofRaces].flatMap((each) => each.parts ?? each);
  return { verdict: { checker, valid: 'invalid', summary: verdict.summary, parts }, record };
}

async function examineFaults(
  transcript: Transcript,
  controls: Controls,
  scope: Scope | undefined,
  search?: RaceSearch,
): Promise<ApiExamination> {
  const { steps, problem, outage } = transcript;
  const isGenerated = scope !== undefined;
  const [first] = transcript.differences;
  if (first !== undefined) controls.suspect(describeDifference(first.read.operation, first.field));
  const { findings, unexplained } = await examineReads(transcript, controls);
  if (findings.length > 0) return { verdict: createViolation(findings, controls), record: [] };
  if (outage !== undefined)
    return { verdict: { checker, valid: 'unknown', summary: outage }, record: [] };

  const crash = steps.find((step) => step.kind === 'crash');
  const ofCrash = crash && (await examineCrash(transcript, crash, controls));
  if (typeof ofCrash === 'object')
    return { verdict: createViolation([ofCrash], controls), record: [] };
  // A crash may or may not have applied its request, so no twin can be built for that run.
  const hasTwin =
    hasLaterRequest(transcript) &&
    crash === undefined &&
    problem === undefined &&
    countWrites(transcript).accepted > 0;
  const ofTwin = hasTwin ? await examineTwin(transcript, controls) : undefined;
  if (ofTwin?.kind === 'finding')
    return { verdict: createViolation([ofTwin.finding], controls), record: [] };

  const record = listComparisonEntries(transcript, { twin: ofTwin, crash: ofCrash }, isGenerated);
  const why = controls.problem === undefined ? '' : `; a control run failed: ${controls.problem}`;
  const [seen] = [
    ...unexplained.map(({ read: { operation }, field }) => ({ operation, field })),
    ...(ofTwin?.kind === 'unexplained' ? [ofTwin] : []),
  ];
  if (seen !== undefined) {
    const ending = controls.wasStopped()
      ? 'the run was stopped before that was confirmed'
      : `not again on new processes${why}`;
    return { verdict: createDoubt(seen, ending), record };
  }
  if (ofTwin?.kind === 'gap') {
    const ending = 'a sequence that skips numbers after a fault may explain that';
    return { verdict: createDoubt(ofTwin, ending), record };
  }
  if (ofCrash === 'incomparable' || (ofTwin?.kind === 'incomparable' && controls.hasProblem())) {
    const subject = crash === undefined ? 'the answers after a fault' : 'the state after a crash';
    const summary = `${subject} could not be compared${why}`;
    return { verdict: { checker, valid: 'unknown', summary }, record };
  }
  return {
    verdict: mentionTransient(summarizePass(transcript, scope, search), transcript),
    record,
  };
}

function mentionTransient(verdict: Verdict, transcript: Transcript): Verdict {
  if (verdict.valid !== 'valid') return verdict;
  const [seen] = transcript.transient;
  const [renewed] = transcript.renewed;
  const notes = [
    seen && `${describeDifference(seen.read.operation, seen.field)}, but returned by itself`,
    renewed !== undefined && `${renewed.trim()} changes by itself`,
  ];
  return { ...verdict, summary: [verdict.summary, ...notes].filter(Boolean).join('; ') };
}

/** A run has no transcript if its nodes did not start, or if it was abandoned within a step. */
function summarizeAbandoned({ cutShort }: Execution): Verdict {
  const summary = ['the run did not finish', cutShort ?? ''].filter(Boolean).join(': ');
  return { checker, valid: 'unknown', summary };
}

/** A run that has ended early gets no control runs, which would delay its end by minutes. */
function summarizeUnfinished(
  { differences: [seen] }: Transcript,
  search: RaceSearch | undefined,
  cutShort: string,
): Verdict {
  const [suspicion] = search?.suspicions ?? [];
  if (suspicion !== undefined) return doubtStopped(suspicion);
  if (seen === undefined) return { checker, valid: 'unknown', summary: `the run ${cutShort}` };
  const { read, field } = seen;
  return createDoubt(
    { operation: read.operation, field },
    'the run was stopped before that was confirmed',
  );
}

function createDoubt(
  { operation, field }: Readonly<Record<'operation' | 'field', string>>,
  ending: string,
): Verdict {
  return {
    checker,
    valid: 'unknown',
    summary: `${describeDifference(operation, field)}, but ${ending}; if that is intended, add to \`api\`: ${declareIntended(operation, field)}`,
    details: { isUnconfirmed: true },
  };
}

function summarizePass(
  transcript: Transcript,
  scope: Scope | undefined,
  search: RaceSearch | undefined,
): Verdict {
  const isGenerated = scope !== undefined;
  const { sent, accepted } = countWrites(transcript);
  const { compared, problem } = transcript;
  const details = { writes: sent, acceptedWrites: accepted, comparedReads: compared.size };
  const lack = (summary: string): Verdict => ({
    checker,
    valid: 'unknown',
    summary: problem ?? summary,
    details: { ...details, reservations: [summary] },
  });
  const gap = scope && findGap(scope, transcript, search?.operations);
  if (gap?.isByChance === false && problem === undefined)
    return { checker, valid: 'unknown', summary: gap.summary, details };
  if (accepted === 0)
    return lack(`none of ${plural(sent, 'write')} was accepted; dtest try shows why`);
  if (!isGenerated && !hasReachedEnd(transcript))
    return lack('the last of the saved requests could not be sent or compared');
  // Without faults and replicas, as with `inMemory`, the races are the whole test.
  const hasOnlyRaces = compared.size === 0 && (search?.observedPairs ?? 0) > 0;
  if (isGenerated && compared.size === 0 && !hasOnlyRaces)
    return lack('no read was compared across a fault, on a replica or after a race');
  if (isGenerated && !hasOnlyRaces && !hasSeenWrite(transcript))
    return lack('no accepted write changed a compared read; list reads by POST in `api.reads`');
  if (gap !== undefined) return lack(gap.summary);
  const operations = scope?.operations.filter(({ isRead }) => !isRead);
  const names = listAcceptedOperations(transcript).union(search?.operations ?? new Set());
  const share =
    operations === undefined
      ? `${count(accepted)} of ${plural(sent, 'write')} were accepted`
      : `${count(operations.filter(({ name }) => names.has(name)).length)} of ${plural(operations.length, 'write operation')} were accepted, in ${plural(accepted + (search?.acceptedWrites ?? 0), 'request')}`;
  const ofFaults = hasOnlyRaces ? undefined : `${plural(compared.size, 'read')} kept their answers`;
  const summary = [ofFaults, search && summarizeSearch(search), share].filter(Boolean).join('; ');
  return { checker, valid: 'valid', summary, details };
}

function createViolation(findings: readonly Finding[], controls: Controls): Verdict {
  const parts = findings.map((finding): Verdict => {
    const { summary, steps, requests, commands, declaration, survived = [] } = finding;
    const script = JSON.parse(JSON.stringify(controls.toScript(steps))) as JsonObject;
    return attachEvidence(
      { checker, valid: 'invalid', summary },
      {
        kind: 'script',
        rule: nameRule(finding),
        site: { anomaly: 'changed answer' },
        reproduction: { requests, commands, declaration, ...(survived.length > 0 && { survived }) },
        script,
      },
    );
  });
  const [first] = parts as [Verdict];
  return parts.length === 1 ? first : { checker, valid: 'invalid', summary: first.summary, parts };
}
