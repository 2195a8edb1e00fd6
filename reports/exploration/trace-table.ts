// The statements of a case, as the terminal and the HTML report show them.
import { isConflicting } from '../../core/system/statement.ts';
import { plural } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Cell, Column, Table } from '../table.ts';
import type { Step } from '../../core/run/exploration.ts';

/** A list stands for statements that are folded. */
type Row = Step | Step[];

const defaultMaxRows = 22;
const maxLanes = 3;
/** For the statement, or for all lanes together. */
const width = { statement: 64, lanes: 92 };

/** Lists every statement in full. */
export function tabulateSteps(steps: readonly Step[]): Table<Step> {
  const columns: Column<Step>[] = [
    { title: 'request', shown: 'if used', cell: (step) => `${step.request ?? step.phase ?? ''}` },
    { title: 'connection', kind: 'label', cell: formatRoute },
    { title: 'statement', kind: 'code', cell: (step) => formatStatement(step, Infinity) },
    { title: 'reply', kind: 'text', cell: (step) => describeOutcome(step, 300) },
  ];
  return { columns, rows: steps.filter(isShown) };
}

export const conflictMark = '⇄';

/** Fits a failure on one screen, with a lane for each concurrent request. */
export function tabulateFailure(steps: readonly Step[], maxRows = defaultMaxRows): Table<Row> {
  const pair = findConflictingPair(steps.filter(({ request }) => request !== undefined));
  const requests = [...new Set(steps.flatMap(({ request }) => request ?? []))];
  const lanes = requests.length <= maxLanes ? requests : [];
  const limit = Math.min(width.statement, Math.floor(width.lanes / lanes.length));
  const describe = (step: Step): Cell =>
    pair.includes(step)
      ? { text: `${conflictMark} ${formatStatement(step, limit - 2)}`, tone: 'bad' }
      : { text: formatStatement(step, limit) };
  const createColumn = (request?: number): Column<Row> => ({
    title: request === undefined ? 'statement' : `request ${request}`,
    kind: 'code',
    cell(row) {
      const owner = [row].flat()[0]?.request ?? lanes[0];
      if (request !== undefined && request !== owner) return '';
      return Array.isArray(row) ? formatFolded(row) : describe(row);
    },
  });
  const ofStep = (cell: Column<Step>['cell']) => (row: Row) =>
    Array.isArray(row) ? '' : cell(row);
  const formatOrigin = (step: Step): string => `${step.request ?? ''} ${formatRoute(step)}`.trim();
  const origin: Column<Row> = { title: 'connection', kind: 'label', cell: ofStep(formatOrigin) };
  return {
    rows: abridge(steps.filter(isShown), pair, lanes.length > 0, maxRows),
    columns: [
      ...(lanes.length > 0 ? lanes.map(createColumn) : [origin, createColumn()]),
      { title: 'reply', kind: 'text', cell: ofStep((step) => describeOutcome(step, 40)) },
    ],
  };
}

/** Finds what an interrupted request had seen or done, and the statement of another that interfered. */
export function findConflictingPair(steps: readonly Step[]): readonly Step[] {
  for (const [at, resumed] of steps.entries()) {
    const earlier = steps.slice(0, at).filter(({ request }) => request === resumed.request);
    const between = steps.slice(steps.indexOf(earlier.at(-1) ?? resumed) + 1, at);
    const pairs = earlier.flatMap((own) => {
      const other = between.find((each) => conflicts(own, each));
      return other === undefined ? [] : [[own, other] as const];
    });
    const pair = pairs.findLast(([own]) => conflicts(own, resumed)) ?? pairs.at(-1);
    if (pair !== undefined) return pair;
  }
  return [];
}

/** An HTTP request would conflict with every other. */
function conflicts({ callee, access }: Step, other: Step): boolean {
  if (access === undefined || other.access === undefined || access.target.startsWith('/'))
    return false;
  return isConflicting({ callee, access }, { callee: other.callee, access: other.access });
}

/** Shows the marked statements, then those that conflict with them, then changes, each by distance. */
function abridge(
  steps: readonly Step[],
  pair: readonly Step[],
  hasLanes: boolean,
  maxRows: number,
): readonly Row[] {
  const marked = steps.filter((step) => pair.includes(step) || (step.fault ?? step.note));
  const anchors = marked.length > 0 ? marked.map((each) => steps.indexOf(each)) : [steps.length];
  const hasPlace = ({ phase, request }: Step) => !phase && (!hasLanes || request !== undefined);
  const ranked = steps.flatMap((step, at) => {
    const distance = Math.min(...anchors.map((anchor) => Math.abs(anchor - at)));
    const tier = [
      distance === 0,
      step.caller === 'test' || (step.hasChanged && marked.some((each) => conflicts(each, step))),
      step.isCommitPoint ?? marked.some((each) => conflicts(each, step)),
      step.hasChanged,
      steps.length <= maxRows || step.access === undefined,
    ].indexOf(true);
    return tier >= 0 && hasPlace(step) ? [{ step, rank: tier * steps.length + distance }] : [];
  });
  const best = ranked.sort((one, other) => one.rank - other.rank).map(({ step }) => step);
  for (let size = maxRows; ; size--) {
    const rows = fold(steps, new Set(best.slice(0, size)));
    if (rows.length > maxRows && size > 0) continue;
    // Folding a single statement saves nothing.
    return rows.map((row) =>
      Array.isArray(row) && row.length === 1 ? (row.find(hasPlace) ?? row) : row,
    );
  }
}

function fold(steps: readonly Step[], shown: ReadonlySet<Step>): readonly Row[] {
  const rows: Row[] = [];
  for (const step of steps) {
    const last = rows.at(-1);
    if (shown.has(step)) rows.push(step);
    else if (Array.isArray(last) && last[0]?.phase === step.phase) last.push(step);
    else rows.push([step]);
  }
  return rows;
}

function isShown({ isBackground, fault, note }: Step): boolean {
  return isBackground !== true || (fault ?? note) !== undefined;
}

function formatFolded(steps: readonly Step[]): string {
  const phase = steps[0]?.phase;
  return `… ${plural(steps.length, 'statement')}${phase === undefined ? '' : ` in \`${phase}\``}`;
}

function formatRoute({ caller, callee }: Step): string {
  return `${caller} → ${callee}`;
}

/** Formats a statement with its values or, if that is too long, as its verb, table and condition. */
function formatStatement({ text, parameters, access }: Step, limit: number): string {
  const whole = parameters.length === 0 ? text : `${text} [${parameters.map(String).join(', ')}]`;
  if (whole.length <= limit || access === undefined) return shorten(whole, limit);
  const { verb, target, condition } = access;
  const head = `${verb} ${target}`;
  if (target === '' || (condition === '' && text.startsWith(head))) return shorten(whole, limit);
  return shorten(condition === '' ? head : `${head} WHERE ${condition}`, limit);
}

function describeOutcome({ fault, reply = 'no reply', note }: Step, limit: number): Cell {
  if (fault !== undefined) return { text: `✗ ${fault}`, tone: 'bad' };
  return { text: `${shorten(reply, limit)}${note === undefined ? '' : ` (${note})`}` };
}
