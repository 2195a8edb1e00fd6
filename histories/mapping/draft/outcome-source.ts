// Formats the statements of the function that decides the outcome of a record.
import type { Json } from '../../../core/json.ts';
import { formatValue } from '../mapping.ts';
import type { Column } from './columns.ts';
import type { Interval } from './interval.ts';
import { type OutcomeStatement, listKindValues } from './outcome-plan.ts';
import type { Reply, Rule } from './outcome-rules.ts';
import { formatComment, formatLiteral, gapMarker } from '../source-text.ts';

/** Returns the lines of one statement. */
export function formatOutcomeStatement(
  statement: OutcomeStatement,
  { start, end }: Interval,
): readonly string[] {
  switch (statement.type) {
    case 'rule':
      return formatRule(statement.rule);
    case 'error': {
      const harmless = formatList([null, '', ...statement.harmless]);
      return [`if (!${harmless}.includes(${statement.column.code} ?? null)) return 'info';`];
    }
    case 'instant': {
      const question =
        "Write 'info' for timeouts, or else delete the statement. Why did these take no time";
      return formatGap(question, `${end?.code} === ${start?.code}`, statement.replies);
    }
    case 'guard': {
      const { column, values, kinds, rejects = false } = statement;
      const scope = kinds === undefined ? '' : `${formatScope(kinds)} && `;
      const test = `${rejects ? '' : '!'}${formatList(values)}.includes(${column.code} ?? null)`;
      return [`if (${scope}${test}) throw new Error(\`unknown outcome \${${column.code}}\`);`];
    }
  }
}

function formatRule(rule: Rule): readonly string[] {
  const { column, values, replies, outcome, isScoped, isArray = false } = rule;
  const test = isArray
    ? `${column.code}.includes(${formatLiteral(values[0])})`
    : formatTest(column, values);
  const condition = isScoped ? `${formatScope(listKindValues(replies))} && ${test}` : test;
  if (outcome !== undefined) return [`if (${condition}) return '${outcome}';`];
  return formatGap('What is the outcome of these', condition, replies);
}

function formatGap(
  question: string,
  condition: string,
  replies: readonly Reply[],
): readonly string[] {
  const counts = [...Map.groupBy(replies, ({ draft }) => draft.kind.value)].map(
    ([kind, { length }]) => `${length} × ${formatValue(kind)}`,
  );
  const { where, fields } = replies[0]?.exchange.reply ?? { where: { line: 0 }, fields: {} };
  return [
    formatComment(
      `${question} (${counts.join(', ')})? Line ${where.line}: ${JSON.stringify(fields)}`,
    ),
    `if (${condition}) return ${gapMarker};`,
  ];
}

function formatTest({ code }: Column, values: readonly Json[]): string {
  const [value = null] = values;
  if (values.length > 1) return `${formatList(values)}.includes(${code})`;
  if (value === null) return `(${code} ?? '') === ''`;
  return typeof value === 'object'
    ? `JSON.stringify(${code}) === ${formatLiteral(JSON.stringify(value))}`
    : `${code} === ${formatLiteral(value)}`;
}

function formatScope(kinds: readonly Json[]): string {
  const [only = null] = kinds;
  return kinds.length === 1
    ? `kind === ${formatLiteral(only)}`
    : `${formatList(kinds)}.includes(kind)`;
}

function formatList(values: readonly Json[]): string {
  return `[${[...new Set(values.map(formatLiteral))].join(', ')}]`;
}
