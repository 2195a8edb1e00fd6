import { type CheckerEntry, checkers, sectionOf } from '../../checkers/index.ts';
import { models } from '../../checkers/models/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import {
  cycleBases,
  describeAnomaly,
  plainAnomalies,
} from '../../checkers/transactions/anomaly.ts';
import {
  findRuledOutLevels,
  findStrongestLevels,
  findWeakestLevels,
  levels,
  listImpliedLevels,
} from '../../checkers/transactions/levels.ts';
import { checkerUsage } from '../../checkers/usage.ts';
import { code, codes, formatList, formatTable, formatTerms, joinPage } from './markdown.ts';

/** Generates docs/reference/checkers.md. */
export function formatCheckersPage(): string {
  const sections = Map.groupBy(Object.values(checkers), sectionOf);
  return joinPage('Checkers and models', 'checkers/', [
    'A _checker_ decides whether a history is correct. A [workload](workloads.md) brings its own checker, and [`dtest check`](../check.md) selects one from the operations in a history, unless you pass `--checker NAME`. [Example violations](violations.md) has a history for each checker.',
    'A failed operation did not take effect. An operation that ended as `info`, or never completed, may have taken effect at any time after its invocation.',
    '## Final reads',
    'A replica that lacks a write may only be lagging. To call the write lost, a checker needs a _final read_, which is made after the writes have ended and the system has had time to recover. Mark such a read with `:final? true`, or in JSON with `"final": true`.',
    '## Checkers',
    ...[...sections].flatMap(([section, entries]) => formatSection(section, entries)),
    '## Differences from Jepsen and Maelstrom',
    formatTerms(
      Object.entries(checkerUsage).flatMap(([name, { unlikeJepsen }]) =>
        unlikeJepsen === undefined ? [] : [[name, unlikeJepsen.join(' ')] as const],
      ),
    ),
    '## Isolation levels',
    'These are the values of `--consistency`. A level forbids everything that the levels in its second column forbid. A `strong-session` level also respects the order within each process, and a `strong` or `strict` level also respects real time.',
    formatTable(
      ['Level', 'Includes'],
      levels.map((level) => {
        const weaker = listImpliedLevels(level).filter((each) => each !== level);
        return [code(level), codes(findStrongestLevels(new Set(weaker))) || '–'];
      }),
    ),
    '### Anomalies',
    "The names are Adya's, or Elle's if Adya has none. A cycle has the suffix `-process` if it depends on the order within a process, and `-realtime` if it depends on real time.",
    formatTable(
      ['Anomaly', 'Meaning', 'Weakest levels that forbid it'],
      [...plainAnomalies, ...cycleBases].map((anomaly) => [
        code(anomaly),
        describeAnomaly(anomaly),
        codes(findWeakestLevels(findRuledOutLevels([anomaly]))),
      ]),
    ),
    '## Models',
    'A _model_ is the sequential specification with which `linearizable` and `sequential` compare a history. `--model NAME` selects one, and otherwise dtest infers it from the operations. You can also write [your own model](../guarantees.md#custom-models). Values are compared as JSON, so `1` is not `"1"`, and null means that a value is absent.',
    formatList(Object.values(models).map(formatModel)),
  ]);
}

function formatSection(section: string, entries: readonly CheckerEntry[]): string[] {
  const { summary } = checkers[section] as CheckerEntry;
  const parts = entries.filter(({ name }) => name !== section);
  return [
    `### ${section}`,
    `Checks that ${summary}.`,
    ...(checkerUsage[section]?.details ?? []),
    formatTerms(parts.map((part) => [part.name, `Checks that ${part.summary}.`])),
  ];
}

function formatModel({ name, operations, usage }: ModelEntry): string {
  if (usage === undefined) return `**${code(name)}**: ${codes(operations)}.`;
  const { exchanges, initial, advice } = usage;
  return [
    `**${code(name)}**: ${markCode(exchanges, operations)}.`,
    `\`--init\`: ${markCode(initial, [])}.`,
    ...(advice === undefined ? [] : [advice]),
  ].join(' ');
}

/** Marks the names of the operations as code, and whatever stands in brackets. */
function markCode(text: string, operations: readonly string[]): string {
  return text.replaceAll(/\{[^}]*\}|\[[^\]]*\]|[\w-]+/g, (word) =>
    operations.includes(word) || /^[[{]/.test(word) ? code(word) : word,
  );
}
