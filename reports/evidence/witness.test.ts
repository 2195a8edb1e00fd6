import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Run } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { explain } from '../explanation/explain.ts';
import { renderExplanationSection } from '../explanation/section.ts';
import { formatExplanation } from '../explanation/text.ts';
import { junit } from '../junit.ts';
import { markdown } from '../markdown.ts';
import { sampleRun } from '../testing/sample-run.ts';
import { findCounterexample } from './witness.ts';

const formatWitness = (run: Run): string => formatExplanation(explain(run));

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
  return { checker, valid: 'invalid', summary, details };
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
