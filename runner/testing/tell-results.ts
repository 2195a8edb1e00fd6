// Writes the stored results of a run as lines, for the stories that record what the judge says.
import { inspect } from 'node:util';
import type { History } from '../../core/history/history.ts';
import type { Results } from '../../core/run/run.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { listBugsAndDoubts } from '../../diagnosis/bugs/run-bugs.ts';
import { findSymptom } from '../../diagnosis/evidence/symptom.ts';
import { findCounterexample } from '../../diagnosis/evidence/witness.ts';
import { findFocus } from '../../diagnosis/focus.ts';

/** Formats data on one line, with fractions rounded. */
function formatFields(data: unknown): string {
  const round = (_: string, value: unknown): unknown =>
    typeof value === 'number' && Number.isFinite(value) ? Number(value.toFixed(2)) : value;
  const plain: unknown = JSON.parse(JSON.stringify(data, round));
  return inspect(plain, { depth: null, compact: true, breakLength: Infinity }).replace(
    /^\{ (.*) \}$/su,
    '$1',
  );
}

function formatLine(label: string, text: string): string {
  return `${label.padEnd(10)} ${text}`;
}

export function tellResults(results: Results, history: History): string {
  const { valid, reason, verdict, findings = [], warnings = [], faults } = results;
  const lines = [
    `${valid}: ${reason}`,
    ...(verdict.parts ?? []).map(({ checker, valid: own, summary }) =>
      formatLine('part', `${checker} is ${own}${summary === reason ? '' : `: ${summary}`}`),
    ),
    ...findings.map(formatFindingFields),
    ...warnings.map(({ summary }) => formatLine('warning', summary)),
    ...faults.map((effect) => formatLine('fault', formatFields(effect))),
    ...listExercised(results),
    formatLoad(results),
    ...listWitness(results, history),
    ...listDiagnosis(results),
  ];
  return `${lines.join('\n')}\n`;
}

/** The witness shows the evidence. */
function formatFindingFields(finding: RunFinding): string {
  const { summary: _summary, headline: _headline, cause: _cause, evidence, ...fields } = finding;
  return formatLine('finding', formatFields({ ...fields, evidence: evidence.kind }));
}

function listExercised({ exercised }: Results): string[] {
  if (exercised === undefined) return [];
  const { obligations, notTried: _, ...counts } = exercised;
  const names = obligations.map(({ name, isRequired }) => (isRequired ? `${name} (owed)` : name));
  return [
    formatLine('exercised', formatFields(counts)),
    formatLine('tried', names.filter((_name, at) => obligations[at]!.exercised > 0).join('; ')),
    ...obligations.flatMap(({ exercised: count, reason }, at) =>
      count > 0 ? [] : formatLine('not tried', `${names[at]}: ${reason}`),
    ),
  ];
}

function formatLoad({ stats }: Results): string {
  const { durationMs, loadMs, counts, reasons, latencyMs, withTimeouts } = stats;
  const latencies = { p99: latencyMs.p99, withTimeouts: withTimeouts?.latencyMs };
  return formatLine(
    'load',
    formatFields({ durationMs, loadMs, ...counts, ...reasons, ...latencies }),
  );
}

function listWitness(results: Results, history: History): string[] {
  const found = findCounterexample({ history, results });
  if (found === null) return [];
  const { operations, faults, summary: _, ...witness } = found.witness;
  const { uncertain, suspects, ...symptom } = findSymptom(history, results)!;
  return [
    formatLine('witness', formatFields(witness)),
    ...operations.map(({ index, node, label, phase, note }, at) => {
      const remark = note === undefined ? '' : ` (${note})`;
      const text = `#${index} ${node} ${label} is ${phase}${remark}`;
      return formatLine('', `${found.members[at]!.relevance}: ${text}`);
    }),
    ...faults.map(({ faultId, timing }) => formatLine('', `fault ${faultId}: ${timing}`)),
    formatLine(
      'symptom',
      formatFields({ ...symptom, uncertain: uncertain.length, suspects: suspects.length }),
    ),
    formatLine('focus', formatFields(findFocus({ history, results }))),
  ];
}

/** Lists the causes and the bugs with all their fields, apart from those that repeat a sentence. */
export function listDiagnosis(results: Parameters<typeof listBugsAndDoubts>[0]): string[] {
  const { causes = [], exposure } = results;
  return [
    ...causes.flatMap(({ violation: { summary: _, ...violation }, link }) => [
      formatLine('violation', formatFields(violation)),
      formatLine('link', formatFields(link)),
    ]),
    ...(exposure === undefined ? [] : [formatLine('exposure', formatFields(exposure.sinceNs))]),
    ...listBugsAndDoubts(results).map(({ cause: _cause, summary: _summary, ...bug }) =>
      formatLine('bug', formatFields(bug)),
    ),
  ];
}
