// Prints the reader's understanding of a file as a mapping function, with a gap for each open question.
import { models } from '../../../checkers/models/index.ts';
import { nonEventTypes, operationsWithInput, queries, updates } from '../conventions.ts';
import { describeUnrecognized } from '../input-report.ts';
import { type Field, hasSeparateOutput, nameField } from '../layout.ts';
import { type Role, formatValue } from '../mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import { printOutcomes } from './print-outcomes.ts';
import {
  formatAccess,
  formatComment,
  formatLiteral,
  formatOneOf,
  formatSample,
  gapMarker,
  indent,
} from './source-text.ts';
import type { Transcript } from './transcript.ts';

/** The functions that the generated code may call. */
const helpers = {
  isBlank: `const isBlank = (value: any) => value == null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0);`,
  scalar: `const scalar = (value: any) => (typeof value === 'object' && !Array.isArray(value) ? null : value);`,
  translate: `const translate = (value: any, meanings: any) => (Object.hasOwn(meanings, value) ? meanings[value] : value);`,
  matches: String.raw`const matches = (value: any, pattern: string) =>
  new RegExp('^' + pattern.replace(/[^\w\s*]/g, '\\$&').replaceAll('*', '.*') + '$', 's').test(typeof value === 'string' ? value : JSON.stringify(value));`,
};

const maxSamples = 6;

/** Returns the source of a TypeScript module. `command` checks the history with it. */
export function printMapping(transcript: Transcript, command: string): string {
  const hasNames = [...transcript.operations.keys()].some(
    (name) => name !== null && typeof name !== 'object',
  );
  const isUnderstood = hasNames && !transcript.hasShorthand;
  const body = isUnderstood
    ? [...printOutcomes(transcript), '', ...printFunction(transcript)]
    : printOutline(transcript);
  const lines = [
    `// Converts the records of a history for dtest. Review it, replace each ${gapMarker}, and run:`,
    formatComment(`  ${command}`),
    `import type { ${isUnderstood ? 'MappedOutcome, ' : ''}MappingFunction } from 'dtest';`,
    '',
    ...Object.entries(helpers).flatMap(([name, code]) =>
      body.some((line) => line.includes(`${name}(`)) ? [code, ''] : [],
    ),
    ...body,
    '',
    'export default mapping;',
  ];
  return `${lines.join('\n')}\n`;
}

function printOutline(transcript: Transcript): readonly string[] {
  const { sample, layout } = transcript;
  const roles =
    layout.shape === 'events'
      ? (['process', 'time'] as const)
      : (['process', 'start', 'end'] as const);
  const known = roles.map((role) => `${role}: ${printRole(transcript, role) ?? '…'}`).join(', ');
  const outcome = layout.shape === 'events' ? "type: 'invoke'" : "outcome: 'ok'";
  return [
    'const mapping: MappingFunction = (record, { line, text }) => {',
    ...indent([
      ...sample.slice(0, maxSamples).map(formatSample),
      '// dtest found no plain fields for the operation and its values. Name them with --map and generate this file again,',
      '// or return an operation, an array of them, or null to skip a record:',
      formatComment(`  { ${known}, op: 'put', key: …, input: …, output: …, ${outcome} }`),
      "// The outcome is 'ok', 'fail' (certainly no effect), 'info' (it may have had one) or 'not-found'.",
      "// A transaction is { op: 'txn', input: steps, output: steps, … }, with steps such as [['r', key, value], ['w', key, value]].",
      "// For a log of events, return { process, type: 'invoke', op, key, input } or { process, type: OUTCOME, output }.",
      `return ${gapMarker};`,
    ]),
    '};',
  ];
}

function printFunction(transcript: Transcript): readonly string[] {
  const { layout, operations, hasFaults } = transcript;
  const isEventLog = layout.shape === 'events';
  const name = layout.fields.operation
    .map((field) => formatAccess(field, isEventLog ? 'call' : 'record'))
    .join(' ?? ');
  const cases = [...operations].flatMap(([value, { op, record }]) => [
    formatSample(record),
    `case ${formatLiteral(value)}:`,
    ...indent(
      value === null
        ? ['// Return null if this is not an operation.', `return ${gapMarker};`]
        : printOperation(transcript, op),
    ),
  ]);
  return [
    ...(isEventLog
      ? ['// The latest invocations, for their completions.', 'const calls = new Map();', '']
      : []),
    'const mapping: MappingFunction = (record) => {',
    ...indent([
      ...printQuestions(transcript),
      ...(hasFaults ? [`if (${printRole(transcript, 'process')} === 'nemesis') return null;`] : []),
      ...(isEventLog ? printPairing(transcript) : []),
      'const create = (op: string, input: any, output: any) => ({',
      ...indent(printProperties(transcript)),
      '});',
      `switch (${name} ?? null) {`,
      ...indent([...cases, 'default:', "  throw new Error('unknown operation');"]),
      '}',
    ]),
    '};',
  ];
}

/** Prints the problems that are not about the value of an outcome. */
function printQuestions({ decoder: { inputReport } }: Transcript): readonly string[] {
  const questions = [
    ...[...inputReport.unrecognized.values()]
      .filter(({ value }) => value === undefined)
      .map(describeUnrecognized),
    ...[...inputReport.ambiguities.values()]
      .filter(({ assumed }) => assumed.fields !== undefined)
      .map(({ question }) => question),
  ];
  if (questions.length === 0) return [];
  return [
    '// Change the code for each of these problems that matters, and then delete the next statement.',
    ...questions.map((question) => formatComment(`- ${question}`)),
    `${gapMarker};`,
  ];
}

function printPairing(transcript: Transcript): readonly string[] {
  const { layout, types } = transcript;
  const accesses = layout.fields.type.map((field) => formatAccess(field));
  const type = accesses.length === 1 ? accesses.join() : `(${accesses.join(' ?? ')})`;
  const link = printRole(transcript, 'id') ?? printRole(transcript, 'process') ?? 'null';
  const select = (meaning: string | undefined) =>
    [...types.keys()].filter((value) => types.get(value) === meaning);
  return [
    ...select(undefined).map((value) => {
      const test = formatOneOf(type, [value]);
      if (nonEventTypes.has(formatValue(value).toLowerCase())) return `if (${test}) return null;`;
      return `if (${test}) return ${gapMarker}; // Write null if this is not an event, or else handle it in readOutcome.`;
    }),
    `const isCall = ${formatOneOf(type, select('invoke'))};`,
    `if (isCall) calls.set(${link}, record);`,
    `const call = calls.get(${link}) ?? record;`,
  ];
}

function printProperties(transcript: Transcript): readonly string[] {
  const { layout, times, present } = transcript;
  const print = (...roles: readonly Role[]): readonly string[] =>
    roles.flatMap((role) => {
      const code = printRole(transcript, role);
      return code === undefined ? [] : `${role}: ${code},`;
    });
  const final = ['final', 'final?'].find((name) => present.has(name));
  const common = [
    'op,',
    'input,',
    'output,',
    ...print('process', 'key', 'node'),
    ...(final === undefined ? [] : [`final: ${formatAccess({ segments: [final] })},`]),
  ];
  const { start, end, duration } = times.units;
  const unit = `timeUnit: '${start}' as const,`;
  if (layout.shape === 'events') {
    const type = "type: isCall ? ('invoke' as const) : readOutcome(op, record),";
    return [...common, type, ...print('id', 'index', 'time'), unit];
  }
  const interval = print('start', 'end', 'duration');
  const isKnown = interval.length >= 2 && start === end;
  return [
    ...common,
    'outcome: readOutcome(op, record),',
    ...(isKnown
      ? [...interval, unit]
      : [
          '// When did the operation start and end, in one unit?',
          `start: ${gapMarker},`,
          `end: ${gapMarker},`,
        ]),
    ...(isKnown && layout.fields.duration.length > 0
      ? [`durationUnit: '${duration}' as const,`]
      : []),
  ];
}

function printOperation(transcript: Transcript, op: string): readonly string[] {
  const isKnown =
    findStandardOpName(op) !== null ||
    Object.values(models).some(({ operations }) => operations.includes(op));
  const input = printInput(transcript, op) ?? (operationsWithInput.has(op) ? gapMarker : 'null');
  const output = printOutput(transcript, op) ?? (queries.has(op) ? gapMarker : 'null');
  return [
    ...(isKnown
      ? []
      : [
          "// Which operation is this? Write a name such as 'get' or 'put' (see dtest list models).",
        ]),
    `return create(${isKnown ? formatLiteral(op) : gapMarker}, ${input}, ${output});`,
  ];
}

function printInput(transcript: Transcript, op: string): string | undefined {
  const { layout } = transcript;
  const { input, replacement } = layout.fields;
  const expected = printRole(transcript, 'expected');
  if (op === 'cas' && expected !== undefined)
    return `[${expected} ?? null, ${printValue(transcript, [...replacement, ...input]) ?? gapMarker}]`;
  const isResult = layout.shape === 'operations' && !hasSeparateOutput(layout);
  if (queries.has(op) || op === 'delete')
    return isResult ? undefined : printValue(transcript, input);
  return printValue(transcript, [...input, ...replacement]);
}

function printOutput(transcript: Transcript, op: string): string | undefined {
  const { layout, decoder } = transcript;
  const { input, output } = layout.fields;
  if (!updates.has(op) && op !== 'increment') return printValue(transcript, output);
  const path = nameField(layout, 'output');
  const isOutcome = layout.scoped?.some((field) => field.op === op && field.path === path) ?? false;
  if (isOutcome || layout.mapping.ignore?.includes(`${op}:${path}`) === true) return undefined;
  const own = output.filter((field) => input.every((other) => other.path !== field.path));
  const isSplitCas = op === 'cas' && layout.fields.expected.length > 0;
  const sharesField =
    own.length === 0 && !isSplitCas && (layout.shape === 'events' || op === 'delete');
  const code = printValue(transcript, sharesField ? output : own);
  const flag = op === 'delete' ? decoder.outcomeFields.findPresenceFlag() : undefined;
  const cases = [...transcript.cases.values()].filter((each) => each.op === op);
  if (flag === undefined || !cases.some(({ signals }) => signals.has(flag.path))) return code;
  return `${code === undefined ? '' : `(${code}) || `}Number(${formatAccess(flag)} ?? false)`;
}

function printRole(transcript: Transcript, role: Role): string | undefined {
  return printFields(transcript, transcript.layout.fields[role]);
}

function printValue(transcript: Transcript, fields: readonly Field[]): string | undefined {
  const code = printFields(transcript, fields);
  return code === undefined ? undefined : `${code} ?? null`;
}

/** The counterpart of `compileGetter`. Returns undefined if no record has any of the fields. */
function printFields({ present }: Transcript, fields: readonly Field[]): string | undefined {
  const accesses = fields
    .filter(({ segments: [name = ''] }) => present.has(name))
    .map((field) => {
      const access =
        field.isEnvelope === true ? `scalar(${formatAccess(field)})` : formatAccess(field);
      return field.values === undefined
        ? access
        : `translate(${access}, ${formatLiteral(field.values)})`;
    });
  return accesses.length === 0 ? undefined : [...new Set(accesses)].join(' ?? ');
}
