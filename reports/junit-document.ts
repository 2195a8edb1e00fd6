import type { Json } from '../core/json.ts';
import { type RecordEntry, listOpen } from '../core/verdict/obligations.ts';
import { plainText } from './format.ts';
import { type Markup, markup } from './markup/markup.ts';
import { clip, shorten } from '../core/visible-text.ts';
import { type Outcome, getStatus } from '../core/verdict/exit-codes.ts';

/** The results of one command as a JUnit test suite. */
export interface JunitSuite {
  /** CI systems match suites and cases across builds by name, so names must be stable. */
  readonly name: string;
  /** Default class name of the cases. CI systems split it at dots. */
  readonly className: string;
  /** ISO 8601. */
  readonly startedAt: string;
  /** Unless it is a pass, the suite has a failure or an error, whatever its cases are. */
  readonly outcome: Outcome;
  readonly seconds: number;
  readonly properties: JunitProperties;
  readonly cases: readonly JunitCase[];
  readonly output: string;
}

export interface JunitProperties {
  /** The command that reproduces the results. */
  readonly command: string;
  /** The seed or seed range, if the command used randomness. */
  readonly seed?: number | string;
  readonly [name: string]: Json | undefined;
}

export interface JunitCase {
  readonly name: string;
  readonly className?: string;
  readonly seconds?: number;
  /** `null` if the case passed. */
  readonly problem: JunitProblem | null;
}

export interface JunitProblem {
  readonly kind: 'failure' | 'error' | 'skipped';
  readonly type: string;
  readonly message: string;
  readonly text: string;
}

/** Renders a complete `junit.xml` with one suite. */
export function junitDocument(suite: JunitSuite): string {
  const { properties } = suite;
  const cases = [...suite.cases, ...buildOutcomeCase(suite)];
  const tally = (kind: JunitProblem['kind']): number =>
    cases.filter(({ problem }) => problem?.kind === kind).length;
  const seconds = suite.seconds.toFixed(3);
  const counts = markup`tests="${cases.length}" failures="${tally('failure')}" errors="${tally('error')}"`;
  return markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="dtest" ${counts} time="${seconds}">
  <testsuite name="${shortenName(suite.name)}" ${counts} skipped="${tally('skipped')}" time="${seconds}" timestamp="${formatTimestamp(suite.startedAt)}">
    <properties>
${Object.entries(properties).map(([name, value]) => propertyElement(name, value))}    </properties>
${cases.map((each) => caseElement(each, suite.className))}    <system-out>${clip(suite.output, 20_000)}</system-out>
  </testsuite>
</testsuites>
`.markup;
}

/** Builds a case for a command that did not pass, unless one of its own cases already shows that. */
function buildOutcomeCase({ outcome, cases }: JunitSuite): JunitCase[] {
  const status = getStatus(outcome);
  const isError = status === 'error' || status === 'badInput';
  const kind = isError ? 'error' : 'failure';
  if (status === 'valid' || cases.some(({ problem }) => problem?.kind === kind)) return [];
  const { reason } = outcome;
  return [{ name: 'outcome', problem: { kind, type: status, message: reason, text: reason } }];
}

const maxNameLength = 200;

/** CI systems merge cases of one name, so a name that must be shortened ends with a hash of the whole. */
function shortenName(name: string): string {
  if (name.length <= maxNameLength) return shorten(name, maxNameLength);
  return `${shorten(name, maxNameLength - 10)} #${hashText(name)}`;
}

/** 32-bit FNV-1a over code points, in hexadecimal. */
function hashText(text: string): string {
  let hash = 0x81_1c_9d_c5;
  for (const character of text) {
    hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01_00_01_93);
  }
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/**
 * Builds a class name such as `dtest.raft.register`. Dots in the parts are replaced, because CI
 * systems split at them.
 */
export function formatClassName(...parts: readonly string[]): string {
  return ['dtest', ...parts.map((part) => shorten(part, 60).replaceAll('.', '_'))].join('.');
}

function propertyElement(name: string, value: Json | undefined): Markup | null {
  if (value === undefined) return null;
  return markup`      <property name="${shorten(name, 100)}" value="${plainText(value, 4000)}"/>
`;
}

function caseElement(each: JunitCase, suitesClassName: string): Markup {
  const { name, className = suitesClassName, seconds = 0, problem } = each;
  const head = markup`    <testcase name="${shortenName(name)}" classname="${className}" time="${seconds.toFixed(3)}"`;
  if (problem === null) {
    return markup`${head}/>
`;
  }
  return markup`${head}>
      ${problemElement(problem)}
    </testcase>
`;
}

function problemElement({ kind, type, message, text }: JunitProblem): Markup {
  const content = markup`message="${shorten(message, 1000)}" type="${type}">${clip(text, 50_000)}`;
  return markup`<${kind} ${content}</${kind}>`;
}

/**
 * Formats a time in UTC without a zone, which both XML Schema's dateTime and the common JUnit
 * schemas accept.
 */
function formatTimestamp(startedAt: string): string {
  const time = new Date(startedAt);
  return Number.isNaN(time.getTime()) ? '1970-01-01T00:00:00' : time.toISOString().slice(0, 19);
}

/** Returns a skipped case for each open obligation that does not fail the test. */
export function listSkippedCases(record: readonly RecordEntry[] = []): JunitCase[] {
  const optional = listOpen(record).filter(({ isRequired }) => !isRequired);
  const byName = new Map(optional.map((entry) => [entry.name, entry]));
  return [...byName.values()].map(({ name, reason: message = 'not tried' }) => ({
    name: `not tried: ${shorten(name, 100)}`,
    problem: { kind: 'skipped', type: 'skipped', message, text: '' },
  }));
}
