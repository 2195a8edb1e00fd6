import type { Json } from '../../../core/json.ts';
import { type Field, readPath } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import {
  formatAccess,
  formatComment,
  formatLiteral,
  formatOneOf,
  formatSample,
  gapMarker,
  indent,
} from './source-text.ts';
import type { OutcomeCase, Transcript } from './transcript.ts';

/** Prints the function that decides outcomes: one statement for each combination of signals in the file. */
export function printOutcomes(transcript: Transcript): readonly string[] {
  const { layout, decoder, pendingEnds } = transcript;
  const { outcome, error } = decoder.outcomeFields.listFields();
  const cases = [...transcript.cases.values()];
  const fields = [...layout.fields.type, ...outcome, ...error].filter(
    ({ path, source }) => source !== 'standard' || cases.some(({ signals }) => signals.has(path)),
  );
  const scoped = (layout.scoped ?? []).filter(({ path }) =>
    fields.every((field) => field.path !== path),
  );
  const rules = cases.map((each) => {
    const own = scoped.filter(({ path, op }) => op === each.op && each.signals.has(path));
    const tests = [...fields, ...own].map((field) =>
      formatTest(field, each.signals.get(field.path), error.includes(field)),
    );
    return { ...each, tests, ...decide(each, transcript, fields) };
  });
  // The more specific statements come first.
  rules.sort((one, other) => other.tests.length - one.tests.length);
  const groups = Map.groupBy(rules, ({ tests, result, question }) =>
    JSON.stringify([tests, result, question]),
  );
  const statements = [...groups.values()].map((group) => {
    const { tests, result, question, record } = group[0] as (typeof rules)[number];
    const isGeneral =
      tests.length === fields.length &&
      question === undefined &&
      rules.every((rule) => group.includes(rule) || rule.tests.join() !== tests.join());
    // What a failure means for one operation says nothing about the others.
    const scope =
      isGeneral && result === "'ok'"
        ? []
        : [
            formatOneOf(
              'op',
              group.map(({ op }) => op),
            ),
          ];
    const condition = [...scope, ...tests].join(' && ');
    const lines = [
      ...(question === undefined ? [] : [formatComment(question), formatSample(record)]),
      condition === '' ? `return ${result};` : `if (${condition}) return ${result};`,
    ];
    return { lines, isFinal: condition === '' };
  });
  const [end] = [...layout.fields.end, ...layout.fields.duration];
  const signals = fields.map((field) => formatAccess(field)).join(', ');
  return [
    "// 'ok': it took effect. 'fail': it certainly had no effect. 'info': it may have had one, as after a timeout.",
    "// 'not-found': the key had no value. 'assumed-fail': like 'fail', but dtest asks if a violation depends on it.",
    'function readOutcome(op: string, record: any): MappedOutcome {',
    ...indent([
      ...statements.flatMap(({ lines }) => lines),
      ...(statements.some(({ isFinal }) => isFinal)
        ? []
        : [
            ...(end === undefined || pendingEnds.size === 0
              ? []
              : [`if (${formatOneOf(formatAccess(end), [...pendingEnds])}) return 'info';`]),
            `throw new Error('unknown outcome ' + JSON.stringify([${signals}]));`,
          ]),
    ]),
    '}',
  ];
}

function formatTest(field: Field, value: Json | undefined, isError: boolean): string {
  const access = formatAccess(field);
  if (value === undefined || value === null) return `isBlank(${access})`;
  const isPattern = isError && typeof value === 'string' && /^[[{]|\*/.test(value);
  if (!isPattern && typeof value !== 'object') return `${access} === ${formatLiteral(value)}`;
  return `matches(${access}, ${formatLiteral(formatValue(value))})`;
}

/** Returns the code of an outcome, which is a gap if the reader has a question about it. */
function decide(
  { op, signals, outcome, decidedBy, record }: OutcomeCase,
  { decoder: { inputReport } }: Transcript,
  fields: readonly Field[],
): { readonly result: string; readonly question?: string } {
  const unknown = [...inputReport.unrecognized.values()].find(
    ({ field, value }) =>
      value !== undefined &&
      fields.some(
        ({ path, segments }) =>
          path === field && formatValue(readPath(record.fields, segments)) === formatValue(value),
      ),
  );
  if (unknown !== undefined)
    return { result: gapMarker, question: `${unknown.problem}. What does it mean?` };
  const open = [...inputReport.ambiguities.values()].filter(({ assumed: { values = {} } }) =>
    [...signals].some(([path, value]) =>
      Object.hasOwn(
        { ...values[path], ...(path === decidedBy && values[`${path}@${op}`]) },
        formatValue(value),
      ),
    ),
  );
  const { question } = open.find(({ threatens }) => threatens !== 'invalid') ?? {};
  if (question !== undefined) return { result: gapMarker, question };
  return {
    result: formatLiteral(outcome === 'fail' && open.length > 0 ? 'assumed-fail' : outcome),
  };
}
