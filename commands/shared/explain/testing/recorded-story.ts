// Reads a small run from the lines of a `timeline.log`, and tells its story as `dtest run` would.
//
// A timeline lacks some data, which these lines have as JSON after their `|`: the description of a fault,
// and the finding of a `violation`. The text of a completion is its raw response.
import { linearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { registerModel } from '../../../../checkers/models/register.ts';
import type { Exposure } from '../../../../core/faults/fault-class.ts';
import type { FaultEvent, HistoryEvent } from '../../../../core/history/event.ts';
import { historyOf } from '../../../../core/history/history.ts';
import type { JsonObject } from '../../../../core/json.ts';
import type { Run } from '../../../../core/run/run.ts';
import type { TimedEvent } from '../../../../core/run/timeline.ts';
import { type Cause, describeCause } from '../../../../core/verdict/cause.ts';
import { readEvidence } from '../../readers/derive-evidence.ts';
import type { JudgedObservation } from '../../../../core/verdict/finding.ts';
import type { Verdict } from '../../../../core/verdict/verdict.ts';
import { nemeses } from '../../../../nemesis/index.ts';
import { findDebugMoment } from '../../../../reports/debug-command.ts';
import { explain } from '../../../../reports/explanation/explain.ts';
import { listTimedEvents } from '../../../../diagnosis/links/incidents.ts';
import type { Records } from '../../../../diagnosis/scene.ts';
import { describeCauseCall } from '../../../../reports/explanation/lead.ts';
import { formatExplanation } from '../../../../reports/explanation/text.ts';
import { parseTimeline } from '../../../../reports/messages/timeline-log.ts';
import { listFindings, summarizeFindings } from '../../../../runner/findings/findings.ts';
import { listDiagnosis } from '../../../../runner/testing/tell-results.ts';
import { findExposure } from '../../../../diagnosis/bugs/exposure.ts';
import { findCauses } from '../../../../diagnosis/causes.ts';

const declarations = new Map(
  Object.entries({ ...nemeses, custom: { requires: { hasManagedHooks: true } } }),
);

/** Reads the records of a failed run. A comment `# records {…}` adds to them. */
export async function readRecords(text: string) {
  const { events, damage } = parseTimeline(text);
  if (damage.length > 0) throw new Error(`expected a whole timeline, but it ${damage.join()}`);
  const timeline = listTimedEvents(events);
  const history = historyOf(
    timeline.flatMap(toHistoryEvents).map((event, index) => ({ ...event, index }) as HistoryEvent),
  );
  const checked = await linearizable(registerModel(null, 'register')).check(history);
  const found = timeline.filter(({ kind }) => kind === 'violation').map(toVerdict);
  const isCrash = ({ checker }: Verdict): boolean => checker === 'crashes';
  const parts = [...found.filter(isCrash), checked, ...found.filter((part) => !isCrash(part))];
  const reason = parts.find(({ valid }) => valid === 'invalid')?.summary ?? '';
  const verdict: Verdict = { checker: 'run', valid: 'invalid', summary: reason, parts };
  const [, more = '{}'] = /^# records (.*)$/mu.exec(text) ?? [];
  const { plan, results, ...others } = JSON.parse(more) as Partial<Records>;
  const isSimulated = timeline.some(({ kind }) => kind === 'start');
  const logged = Map.groupBy(
    timeline.filter(({ kind }) => kind === 'log'),
    ({ node }) => node,
  );
  return {
    history,
    timeline,
    nemeses: declarations,
    plan: {
      world: 'sim',
      timeoutMs: 1000,
      faults: [],
      ...(isSimulated && { hasOpaqueNodes: true }),
      ...plan,
    },
    logs: Array.from(logged, ([node, own]) => ({ node, lines: own.map(toLogLine) })),
    results: { verdict, reason, findings: parts.flatMap(listFindings), ...results },
    ...others,
  } satisfies Records;
}

/** Returns the headline, the story, the causes, the debugger's stop and the stored diagnosis. A comment `# cause {…}` adds to the first cause. */
export async function tellRecordedStory(text: string): Promise<string> {
  const records = await readRecords(text);
  const { reason } = records.results;
  const [, added = '{}'] = /^# cause (.*)$/mu.exec(text) ?? [];
  const causes = (findCauses(records) ?? []).map((cause, at) =>
    at === 0 ? { ...cause, ...(JSON.parse(added) as Partial<Cause>) } : cause,
  );
  const run = { ...records, results: { ...records.results, causes } };
  const moment = findDebugMoment(run as unknown as Run);
  const exposure = { sinceNs: findRecordedExposure(records) };
  const lines = [
    `${reason}\n`,
    `${formatExplanation(explain(run))}\n`,
    ...causes.map((cause) => `cause  ${describeCause(cause)}`),
    ...causes.flatMap(({ calls = [] }) => calls.map((call) => `call   ${describeCauseCall(call)}`)),
    ...(moment === undefined ? [] : [`debug  ${moment}`]),
    '',
    ...listDiagnosis({ ...run.results, valid: 'invalid', exposure }),
  ];
  return `${lines.join('\n')}\n`;
}

/** The timeline of real nodes stands only for their history, because no machine records their events. */
export function findRecordedExposure(records: Records): Exposure['sinceNs'] {
  return findExposure(
    records.plan?.hasOpaqueNodes === true ? records : { ...records, timeline: [] },
  );
}

function toLogLine({ output = '' }: TimedEvent): string {
  return output.replaceAll(String.raw`\x1b`, '\u{1b}');
}

function toHistoryEvents(event: TimedEvent): object[] {
  const { timeNs, node, kind, id = '', text, output = '' } = event;
  if (kind === 'fault') return toFaultEvents(event);
  if (kind !== 'invoke' && kind !== 'ok' && kind !== 'fail' && kind !== 'info') return [];
  const [, op, key, value = 'null', error] =
    /^(\w+) key=(\S+)(?: value=(\S+))?(?: error: (.*))?$/u.exec(output) ?? [];
  return [
    {
      timeNs,
      node,
      process: Number(id.slice(1)),
      phase: kind,
      op,
      key: Number(key),
      value: JSON.parse(value) as unknown,
      ...(error !== undefined && { error }),
      ...(text !== '' && { raw: { request: `${op} ${key}`, response: text } }),
    },
  ];
}

const faultPhases: Readonly<Record<string, readonly FaultEvent['phase'][]>> = {
  begins: ['begin'],
  'is active': ['active'],
  'is healed': ['heal', 'end'],
  'could not be injected': ['failed'],
};

function toFaultEvents({ timeNs, id = '', text, output = '{}' }: TimedEvent): object[] {
  const [, fault, verb = '', summary] = /^(\S+) ([^:]+): (.*)$/u.exec(text) ?? [];
  const value = { summary, ...(JSON.parse(output) as JsonObject) };
  const event = { timeNs, process: 'nemesis', fault, faultId: Number(id.slice(1)), value };
  return (faultPhases[verb] ?? []).map((phase) => ({ ...event, phase }));
}

function toVerdict({ timeNs: atNs, node, text: summary, output = '{}' }: TimedEvent): Verdict {
  const { crash, reports = [], ...fields } = JSON.parse(output) as JsonObject;
  const finding = {
    status: 'violation',
    node,
    atNs,
    summary,
    ...fields,
  } as JudgedObservation;
  const summarize = (checker: string, evidence: JsonObject): Verdict =>
    summarizeFindings(checker, [{ ...finding, evidence: readEvidence(evidence) }]) as Verdict;
  if (finding.kind === 'outage') return summarize('liveness', {});
  if (finding.kind === 'diverged-replicas')
    return summarize('leader-reports', { kind: 'reports', reports, site: { atNs } });
  const log = [...(finding.log ?? [])];
  return summarize('crashes', {
    kind: 'crashes',
    crashes: [{ atNs, summary, lastMessage: finding.signature, log, ...(crash as JsonObject) }],
    site: { anomaly: 'node crash', node, atNs },
  });
}
