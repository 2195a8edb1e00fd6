import type { Json } from '../../../core/json.ts';
import { listSplitArrays } from '../../formats/json-records.ts';
import { quote } from '../findings.ts';
import type { HistoryRecord } from '../../record.ts';
import { type Column, collectTexts, helpers, isWithin } from './columns.ts';
import type { EventPairing } from './event-pairing.ts';
import type { Interval } from './interval.ts';
import { unnestSource } from './nested-records.ts';
import type { OutcomeStatement } from './outcome-plan.ts';
import { formatOutcomeStatement } from './outcome-source.ts';
import { type Choice, formatComment, formatLiteral, gapMarker, spread } from '../source-text.ts';
import type { Kind } from './structure.ts';
import type { UnusedColumn } from './unused-columns.ts';
import type { KindDraft } from './values.ts';

/** What surrounds the function. */
export interface Frame {
  readonly command: string;
  /** If the operations are inside the records, a field that only they have. */
  readonly marker: string | undefined;
}

/** Everything that was decided about a file. */
export interface Draft extends Frame {
  /** Undefined if each record is a whole operation. */
  readonly pairing: EventPairing | undefined;
  readonly kindColumn: Column | undefined;
  readonly process: Column | undefined;
  /** Whether operations that are paired by the same value overlap, so that it is no process. */
  readonly isLinkShared: boolean;
  readonly interval: Interval;
  readonly drafts: readonly KindDraft[];
  /** A record without times among those of an unnamed operation, such as a summary. */
  readonly timeless: HistoryRecord | undefined;
  readonly skipped: readonly Kind[];
  readonly outcomeStatements: readonly OutcomeStatement[];
  readonly unused: readonly UnusedColumn[];
}

const maxListedValues = 6;

/** Formats a draft as the source of a TypeScript module. */
export function renderMapping(draft: Draft): string {
  const body = [...renderOutcome(draft), '', ...renderFunction(draft)];
  // The answer that a question suggests may call a helper too.
  const isCalled = (name: string): boolean =>
    body.some((line) => !/^ *\/\/ (?!.*Perhaps)/.test(line) && line.includes(`${name}(`));
  const definitions = Object.entries(helpers).flatMap(([name, code]) =>
    isCalled(name) ? [code, ''] : [],
  );
  return renderModule(draft, 'MappedOutcome, MappingFunction', [...definitions, ...body]);
}

/** For records in which no operation was recognized, a function with one gap is better than guesses. */
export function renderOutline(
  frame: Frame,
  records: readonly HistoryRecord[],
  { choice = { question: '' } }: Partial<Interval>,
): string {
  const arrays = listSplitArrays(records[0]?.fields ?? {}).map(([name, [first]]) =>
    formatComment(`The array ${quote(name)} begins with ${JSON.stringify(first)}`),
  );
  const times = 'code' in choice ? choice.code : 'start: …, end: …';
  return renderModule(frame, 'MappingFunction', [
    'const mapping: MappingFunction = (record, { line, text }) => {',
    ...indent([
      ...records.slice(0, maxListedValues).flatMap((each) => renderSample('Line', each)),
      ...arrays,
      '// dtest recognized no operation in these records. Return one, an array of them, or null to skip a record:',
      formatComment(
        `  { process: …, op: 'put', key: …, input: …, output: …, outcome: 'ok', ${times} }`,
      ),
      "// The outcome is 'ok', 'fail' (certainly no effect), 'info' (it may have had one) or 'not-found'.",
      "// A transaction is { op: 'txn', input: steps, output: steps, … }, with steps such as [['r', key, value], ['w', key, value]].",
      "// For a log of events, return { process, type: 'invoke', op, key, input } or { process, type: OUTCOME, output }.",
      `return ${gapMarker};`,
    ]),
    '};',
  ]);
}

function renderModule({ command, marker }: Frame, types: string, body: readonly string[]): string {
  const lines = [
    `// Converts the records of a history for dtest. Review it, replace each ${gapMarker}, and run:`,
    formatComment(`  ${command}`),
    `import type { ${types} } from 'dtest';`,
    '',
    ...body,
    '',
    ...(marker === undefined ? ['export default mapping;'] : renderUnnesting(marker)),
  ];
  return `${lines.join('\n')}\n`;
}

function renderUnnesting(marker: string): readonly string[] {
  return [
    unnestSource,
    '',
    '// The mapping above gets each inner record, and its position as its line.',
    'let position = 0;',
    'const mapAll: MappingFunction = (record, { line, text }) =>',
    `  unnest(record, ${formatLiteral(marker)}, String(line)).flatMap((each): any => mapping(each, { line: ++position, text }) ?? []);`,
    '',
    'export default mapAll;',
  ];
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => (line === '' ? line : `  ${line}`));
}

function renderOutcome({ outcomeStatements, interval, unused, pairing }: Draft): readonly string[] {
  const list = (name: string, values: readonly Json[]): string => {
    const listed = values.slice(0, maxListedValues).map(quote).join(', ');
    return formatComment(`  ${name}: ${listed}${values.length > maxListedValues ? ', …' : ''}`);
  };
  const describeScope = ({ column, kinds }: UnusedColumn): string => {
    const phase = column.isInCall ? 'invocations of ' : 'completions of ';
    const names = kinds.map((kind) => (kind === null ? 'unnamed operations' : formatLiteral(kind)));
    return `${pairing === undefined ? '' : phase}${names.join(', ')}`;
  };
  const describe = (each: UnusedColumn): readonly string[] => [
    list(`${each.column.code} in ${describeScope(each)}`, each.values),
    ...[...each.flags].map(([kind, own]) => list(`  if kind is ${formatLiteral(kind)}`, own)),
  ];
  const doubtful = unused.filter(({ isHarmless }) => !isHarmless);
  const gap = [
    '// These fields are not used in the named operations. If one reports the outcome, replace the next statement with a rule.',
    '// If one is part of a key, an input or an output, use it below. If none matters, delete the statement.',
    ...doubtful.flatMap(describe),
    `${gapMarker};`,
  ];
  const rules = outcomeStatements.flatMap((each) => formatOutcomeStatement(each, interval));
  const parameters = pairing === undefined ? 'record: any' : 'record: any, call: any';
  return [
    "// 'ok': it took effect. 'fail': it certainly had no effect. 'info': it may have had one, as after a timeout.",
    "// 'not-found': the key had no value. 'assumed-fail': like 'fail', but dtest asks if a violation depends on it.",
    `function readOutcome(kind: any, ${parameters}): MappedOutcome {`,
    ...indent([...(doubtful.length > 0 ? gap : []), ...rules, "return 'ok';"]),
    '}',
  ];
}

function renderFunction(draft: Draft): readonly string[] {
  const { pairing, kindColumn, process, interval, drafts, skipped, unused } = draft;
  const used = drafts.flatMap(({ key, inputs, output }) => [key, ...inputs, output]);
  const harmless = listHarmless(unused, used);
  const { choice } = interval;
  const times =
    choice === undefined
      ? []
      : 'code' in choice
        ? [`${choice.code},`]
        : renderProperty([spread, choice]);
  const keys = drafts.map(({ properties }) => properties.get('key'));
  const sharedKey =
    new Set(keys.map((key) => JSON.stringify(key))).size === 1 ? keys[0] : undefined;
  const link = pairing?.link;
  const calls = pairing?.exchanges ?? [];
  const isId =
    link !== undefined &&
    collectTexts(link, calls).size > 0.9 * calls.filter(({ reply }) => reply).length;
  const client = isId && process?.path !== link.path ? process : (link ?? process);
  const isAnonymous = draft.isLinkShared && process === undefined;
  const linkCode = link === undefined ? 'null' : 'link';
  const sender = draft.isLinkShared ? process : client;
  const common = [
    ...(isAnonymous ? [`process: lines.get(${linkCode}), // no field names the client`] : []),
    ...(sender === undefined ? [] : [`process: ${sender.code},`]),
    ...(isId && link.path !== client?.path ? ['id: link,'] : []),
    ...times,
    ...(sharedKey === undefined ? [] : renderProperty(['key', sharedKey])),
    pairing === undefined
      ? 'outcome: readOutcome(kind, record),'
      : "type: isCall ? ('invoke' as const) : readOutcome(kind, record, call),",
  ];
  const statements = [
    ...(harmless.length === 0 ? [] : [formatComment(`Not used: ${harmless.join(', ')}`)]),
    ...(pairing === undefined ? [] : renderPairing(pairing)),
    ...(isAnonymous ? [`if (isCall) lines.set(${linkCode}, line);`] : []),
    `const kind = ${kindColumn?.code ?? 'null'}${kindColumn?.parent === undefined ? '' : ' ?? null'};`,
    ...(pairing === undefined ? renderTimeless(draft) : []),
    ...skipped.flatMap(({ value, exchanges }) => {
      const test = `if (kind === ${formatLiteral(value)}) return`;
      const isRare = drafts.some(
        ({ kind }) => exchanges.length < Math.max(4, kind.exchanges.length / 2),
      );
      return isRare
        ? [...renderSample('Not an operation, as in line', exchanges[0]?.call), `${test} null;`]
        : [
            ...renderSample('Return null if these are not operations. Line', exchanges[0]?.call),
            `${test} ${gapMarker};`,
          ];
    }),
    'const common = {',
    ...indent(common),
    '};',
    'switch (kind) {',
    ...indent([
      ...drafts.flatMap((each) => renderKind(each, sharedKey !== undefined)),
      'default:',
      '  throw new Error(`unknown operation ${kind}`);',
    ]),
    '}',
  ];
  const needsLine = isAnonymous || (choice !== undefined && 'question' in choice);
  return [
    ...(pairing === undefined
      ? []
      : [
          '// The latest invocations, for their completions.',
          'const calls = new Map();',
          ...(isAnonymous ? ['const lines = new Map();'] : []),
          '',
        ]),
    `const mapping: MappingFunction = (record${needsLine ? ', { line }' : ''}) => {`,
    ...indent(statements),
    '};',
  ];
}

/** An array of which nothing is used stands for its elements. */
function listHarmless(
  unused: readonly UnusedColumn[],
  used: readonly (Column | undefined)[],
): readonly string[] {
  const codes = unused
    .filter(({ column, isHarmless }) => isHarmless && !used.includes(column))
    .map(({ column: { name, parent, code } }) =>
      name === '' && parent?.parent !== undefined && !used.some((each) => isWithin(each, parent))
        ? parent.code
        : code,
    );
  return [...new Set(codes)];
}

function renderTimeless({ timeless, interval: { columns } }: Draft): readonly string[] {
  if (timeless === undefined || columns.length === 0) return [];
  const test = columns.map(({ code }) => `${code} == null`).join(' && ');
  return [...renderSample('Not an operation, as in line', timeless), `if (${test}) return null;`];
}

function renderPairing(pairing: EventPairing): readonly string[] {
  const { type, invocationTypes, link, others, unlinked } = pairing;
  const id = link === undefined ? 'null' : 'link';
  const isForeign = link === undefined ? '' : ` || ${id} == null || ${id} === 'nemesis'`;
  return [
    ...renderSample(
      'What pairs the records that lack this field? Write null to skip them. Line',
      unlinked,
    ),
    ...(link === undefined
      ? []
      : [`const link = ${link.code}${unlinked === undefined ? '' : ` ?? ${gapMarker}`};`]),
    `const type = ${type.code};`,
    `if (type == null${isForeign}) return null;`,
    ...[...others].flatMap(([value, record]) => [
      ...renderSample('Not an invocation or a completion, as in line', record),
      `if (type === ${formatLiteral(value)}) return null;`,
    ]),
    `const isCall = [${invocationTypes.map(formatLiteral).join(', ')}].includes(type);`,
    `if (isCall) calls.set(${id}, record);`,
    `const call = calls.get(${id}) ?? record;`,
  ];
}

function renderSample(title: string, record: HistoryRecord | undefined): readonly string[] {
  if (record === undefined) return [];
  const { where, fields } = record;
  return [formatComment(`${title} ${where.line}: ${JSON.stringify(fields)}`)];
}

function renderKind(
  { kind, properties, output }: KindDraft,
  sharesKey: boolean,
): readonly string[] {
  const { value, exchanges } = kind;
  const sample =
    exchanges.find((each) => each.reply !== undefined && (output?.get(each) ?? null) !== null) ??
    exchanges[0];
  const own = [...properties].filter(([name]) => name !== 'key' || !sharesKey);
  return [
    ...renderSample('Line', sample?.call),
    ...(sample?.reply === sample?.call ? [] : renderSample('Line', sample?.reply)),
    `case ${formatLiteral(value)}:`,
    ...indent(['return {', ...indent([...own.flatMap(renderProperty), '...common,']), '};']),
  ];
}

function renderProperty([name, choice]: readonly [string, Choice]): readonly string[] {
  const prefix = name === spread ? spread : `${name}: `;
  if ('question' in choice) return [formatComment(choice.question), `${prefix}${gapMarker},`];
  const reason = choice.reason === undefined ? '' : ` ${formatComment(choice.reason)}`;
  return [`${prefix}${choice.code},${reason}`];
}
