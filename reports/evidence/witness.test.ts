import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Run } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { nemeses } from '../../nemesis/index.ts';
import { findDebugMoment } from '../debug-command.ts';
import { explain } from '../explanation/explain.ts';
import { renderExplanationSection } from '../explanation/section.ts';
import { formatExplanation } from '../explanation/text.ts';
import { junit } from '../junit.ts';
import { markdown } from '../markdown.ts';
import { parseTimeline } from '../messages/timeline-log.ts';
import { sampleRun } from '../testing/sample-run.ts';
import { findCounterexample } from '../../diagnosis/evidence/witness.ts';
import { formatWhole } from '../document/verbose.ts';
import { createRunDocument } from '../run-document.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';
import { listAnomalies } from '../../diagnosis/findings.ts';
import { toRunFinding } from '../../core/verdict/finding.ts';

const declarations = new Map(Object.entries(nemeses));
const formatWitness = (run: Run): string =>
  formatExplanation(explain({ ...run, nemeses: declarations }));

const raw = { request: 'GET /set?<b>', response: '200 \u{1b}[2J[]', answeredBy: 'n3' };

function createOperation(process: number, op: string, value: Json, more: object = {}): object[] {
  const call = { process, op, key: 'jobs', node: 'n1' };
  return [
    { ...call, phase: 'invoke', value: op === 'read' ? null : value },
    { ...call, phase: 'ok', value, ...more },
  ];
}

function duringFault(faultId: number, summary: string, events: object[] = []): object[] {
  const fault = { process: 'nemesis', fault: 'partition', faultId, value: { summary } };
  return [{ ...fault, phase: 'begin' }, ...events, { ...fault, phase: 'end' }];
}

/** Event 3 invokes the add, and event 10 the read that misses it. One event occurs per second. */
const events = [
  ...duringFault(0, 'too early'),
  ...duringFault(1, 'n1 cut off', createOperation(0, 'add', 5)),
  ...duringFault(2, 'n2 killed', createOperation(1, 'add', 6)),
  ...createOperation(2, 'read', [6], { raw }),
  ...duringFault(3, 'too late'),
].map((event, index) => ({ ...event, index, timeNs: index * 1e9 }) as HistoryEvent);

function createRun(...parts: Verdict[]): Run {
  const run = sampleRun({ ops: 5, seconds: 1 });
  const reason = parts[0]?.summary ?? '';
  const verdict: Verdict = { checker: 'run', valid: 'invalid', summary: reason, parts };
  const results = { ...run.results, valid: 'invalid', reason, verdict } as const;
  return { ...run, history: historyOf(events), results };
}

function createPart(checker: string, summary: string, details: JsonObject): Verdict {
  return restoreEvidence({ checker, valid: 'invalid', summary, details });
}

const examples = [
  { words: 'element 6 is odd', events: [8] },
  { words: 'element 5 is missing', events: [4, 10] },
];
const lost = createPart('set-full', 'lost write: element 5 is missing (lost: 2)', {
  anomaly: 'lost write',
  lost: { count: 2, examples },
});

describe('the witness of a run', () => {
  it('is the finding that the headline quotes, with the faults from the write to the read', () => {
    expect(findCounterexample(createRun(lost))?.witness).toMatchObject({
      anomaly: 'lost write',
      key: 'jobs',
      atNs: 11e9,
      operations: [
        { index: 3, label: 'add 5' },
        { index: 10, label: 'read → [6]', isCulprit: true, raw },
      ],
      faults: [
        { summary: 'n1 cut off', timing: 'during', operations: [0] },
        { summary: 'n2 killed', timing: 'between', operations: [] },
      ],
    });
  });

  it('is a crash if the crash is the headline, although a checker failed too', () => {
    const witness = { anomaly: 'node crash', node: 'n2', atNs: 7e9 };
    const run = createRun(createPart('crashes', 'n2 exited with code 3', { witness }), lost);
    expect(findCounterexample(run)?.witness).toMatchObject({
      ...witness,
      operations: [],
      faults: [
        { timing: 'before' },
        { timing: 'before' },
        { summary: 'n2 killed', timing: 'during' },
      ],
    });
    expect(formatWitness(run)).toMatch(
      /n2 killed.*\nAlso invalid: set-full: lost write: element 5/su,
    );
    expect(formatWitness(run)).not.toContain('add 5');
  });

  it('shows raw exchanges and the answering node in every format, as text', async () => {
    const run = createRun(lost);
    const files = await Promise.all([junit, markdown].map(async (each) => each.render(run)));
    const documents = [
      renderExplanationSection(run)?.markup,
      ...files.map(([file]) => file?.content),
    ];
    expect(formatWitness(run)).toContain('> GET /set?<b>');
    expect(formatWitness(run)).toContain('< 200 ␛[2J[]');
    for (const text of [formatWitness(run), ...documents]) {
      expect(text).toContain('on n1, answered by n3');
      expect(text).toContain('n1 cut off');
      expect(text).not.toContain('\u{1b}');
    }
    for (const text of documents) expect(text).toMatch(/GET \/set\?&(?:lt|#60);b/u);
  });
});

it.each([
  { anomaly: 'lost write', damaged: 'n2', moment: 'n1@3s' },
  { anomaly: 'split brain', damaged: 'n2', moment: 'n1@3s' },
  { anomaly: 'stale read', damaged: 'n2', moment: 'n3@10s' },
  { anomaly: 'stale read', damaged: 'n1', moment: 'n1@3s' },
])(
  'the debugger stops at $moment for a $anomaly after damage on $damaged',
  ({ anomaly, damaged, moment }) => {
    const run = createRun(
      createPart(lost.checker, lost.summary, {
        anomaly,
        lost: { count: 1, examples: examples.slice(1) },
      }),
    );
    const timeline = parseTimeline(`
      3.5 n1 write - /data/log, 6 bytes at 0 | jobs 5
      6.0 ${damaged} damage - /data/log is gone\n`).events;
    const recorded = { ...run, plan: { ...run.plan, hasOpaqueNodes: true as const }, timeline };
    expect(findDebugMoment(recorded)).toBe(moment);
  },
);

it('the debugger stops before the kill that lost a write, if that had survived an earlier one', () => {
  const history = historyOf(
    [
      ...createOperation(0, 'add', 5),
      ...createOperation(1, 'read', [5]),
      {
        process: 'nemesis',
        fault: 'kill',
        phase: 'begin',
        value: { targets: ['n1'] },
        timeNs: 3.5e9,
      },
      ...createOperation(2, 'read', []),
    ].map((event, index) => ({ timeNs: index * 1e9, ...event, index }) as HistoryEvent),
  );
  const timeline = [1.5e9, 3.5e9].flatMap((timeNs) => [
    { timeNs: timeNs - 2e9, node: 'n1', kind: 'start', text: 'started' },
    { timeNs, node: 'n1', kind: 'file', text: 'resized /data/log from 9 to 0 bytes' },
    { timeNs, node: 'n1', kind: 'kill', text: 'was killed' },
  ]);
  const missing = { count: 1, examples: [{ words: 'element 5 is missing', events: [1, 5] }] };
  const run = createRun(createPart(lost.checker, lost.summary, { ...lost.details, lost: missing }));
  const plan = { ...run.plan, hasOpaqueNodes: true as const };
  const recorded = { ...run, plan, history, timeline };
  expect(findDebugMoment(recorded)).toBe('n1@3.499s');
});

it('a crash before the workload is one step, and the debugger stops before it', () => {
  const summary = 'n3 exited with code 2';
  const crashes = [{ atNs: -0.5e9, cause: 'panic', summary, log: ['panic'] }];
  const witness = { anomaly: 'node crash', node: 'n3', atNs: 0 };
  const run = createRun(createPart('crashes', summary, { crashes, witness }));
  const timeline = [{ timeNs: -0.5e9, node: 'n3', kind: 'exit', text: 'exited with code 2' }];
  const recorded = { ...run, plan: { ...run.plan, hasOpaqueNodes: true as const }, timeline };
  expect(formatWitness(recorded).match(/\S+ s +n3 exited/gu)).toEqual(['-0.5000 s  n3 exited']);
  expect(findDebugMoment(recorded)).toBe('n3@-0.501s');
});

it('a verdict that is not among the findings, such as the log line of a crash, is not told', () => {
  const repeated = createPart('log-patterns', 'n1 logged a panic', {});
  const run = createRun(lost, repeated);
  const findings = listAnomalies(lost).map(toRunFinding);
  expect(formatWitness(run)).toContain('logged a panic');
  expect(formatWitness({ ...run, results: { ...run.results, findings } })).not.toContain('panic');
});

it('the terminal names a further violation once', () => {
  const summary = 'element 7 was issued twice';
  const run = createRun(lost, createPart('unique-ids', summary, {}));
  const findings = listAnomalies(run.results.verdict).map(toRunFinding);
  const text = formatWhole(createRunDocument({ ...run, results: { ...run.results, findings } }));
  expect(text.split(summary)).toHaveLength(2);
});

it.each([
  ['one', 'restarted'],
  ['after-sending', 'healed'],
])('the fault power:%s ends with "%s"', (variant, verb) => {
  const value = { variant, summary: 'power cut', targets: ['n1'], seen: { running: ['n1'] } };
  const fault = { process: 'nemesis', fault: 'power', faultId: 2, value };
  const phases = ['begin', 'active', 'heal', 'end'].map(
    (phase, at) => ({ ...fault, phase, index: 6 + at, timeNs: (6 + at) * 1e9 }) as HistoryEvent,
  );
  const history = historyOf(events.toSpliced(6, 4, ...phases));
  expect(formatWitness({ ...createRun(lost), history })).toContain(`; ${verb} at 8`);
});
