// Judges the errors that a node logged and whose process went on running. A server may contain an error
// within one request, so most of them are only warnings. A defect, such as a nil dereference that `net/http`
// recovers, is a doubt: only the program's author can say whether that is acceptable. But suppose that it
// happens while a lock is still held. The node then hangs, and has not survived the defect in any useful sense.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { RunWarning } from '../../core/run/run.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { judge, judgeSurvivedDefect } from '../findings/judge.ts';
import type { Circumstances, ObservedOutage } from '../findings/observation.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { type LineOrigin, describeOrigin } from './line-times.ts';

export interface SurvivedError {
  /** The kind of error, such as `panic`. */
  readonly name: string;
  readonly line: string;
  /** The index of the line in its log. */
  readonly at: number;
  /** The place of the line, such as `in line 7 of node.log`. */
  readonly where: string;
  /** Whether it is a memory fault or a runtime error. */
  readonly isDefect: boolean;
  /** Whether it only has a word such as SIGSEGV, which may report the crash of a child, or nothing at all. */
  readonly isMention?: boolean;
}

export interface SurvivedErrorOptions extends Circumstances {
  readonly node: NodeId;
  readonly locate: (at: number) => LineOrigin;
  readonly outages?: readonly ObservedOutage[] | undefined;
}

export interface JudgedErrors {
  readonly findings: readonly JudgedObservation[];
  /** One for each kind of error that did no visible harm. */
  readonly warnings: readonly RunWarning[];
}

export function judgeSurvivedErrors(
  errors: readonly SurvivedError[],
  options: SurvivedErrorOptions,
): JudgedErrors {
  const {
    harmful = [],
    contained = [],
    harmless = [],
  } = Object.groupBy(errors, (error) => {
    if (error.isMention) return 'contained';
    if (!error.isDefect) return 'harmless';
    return precedesOutage(error, options) ? 'harmful' : 'contained';
  });
  const warnings = [...Map.groupBy(harmless, ({ name }) => name)].map(([name, all]) => {
    const { line = '', where = '' } = all[0] ?? {};
    const total = all.length === 1 ? '' : ` (lines: ${all.length})`;
    const signature = signatures.handledError(classifyLogLine(line));
    return {
      signature,
      summary: `${options.node} logged an error (${name}) ${where}${total}`,
      log: [line],
    };
  });
  // Each request may repeat the same defect.
  const distinct = new Map(
    contained.toReversed().map((each) => [classifyLogLine(each.line), each]),
  );
  const findings = [
    ...harmful.map((error) => createFinding(error, options)),
    ...[...distinct.values()].map((error) => createDoubt(error, options)),
  ];
  return { findings, warnings };
}

/** Whether the process that logged the error was later found not to serve. */
function precedesOutage(
  { at }: SurvivedError,
  { node, locate, outages = [] }: SurvivedErrorOptions,
): boolean {
  return outages.some(({ node: stalled, atNs }) => {
    if (stalled !== node || atNs === undefined) return false;
    const { latestNs, incarnation } = locate(at);
    return incarnation !== undefined && latestNs <= atNs && atNs <= incarnation.endNs + roundingNs;
  });
}

/** dtest ends such a process at the time of the finding, and incarnations are computed from milliseconds. */
const roundingNs = 1000;

function createFinding(
  { line, at, where }: SurvivedError,
  options: SurvivedErrorOptions,
): JudgedObservation {
  const { node, locate } = options;
  const origin = describeOrigin(locate(at));
  const kind = 'logged-failure';
  return {
    kind,
    node,
    signature: signatures.stoppedAfterRuntimeError(classifyLogLine(line)),
    summary: `${node} stopped serving after a runtime error ${where}: ${line}`,
    atNs: origin.latestNs,
    ...judge({ kind, node, lines: [line], manner: 'defect', ...origin }, options),
  };
}

function createDoubt(
  { name, line, at, where, isMention }: SurvivedError,
  options: SurvivedErrorOptions,
): JudgedObservation {
  const { node, locate } = options;
  const origin = describeOrigin(locate(at));
  const kind = 'logged-failure';
  const wording = classifyLogLine(line);
  return {
    kind,
    node,
    // A mention has the signature that it would have if its node had gone down.
    signature: isMention
      ? signatures.loggedFailure(name, wording)
      : signatures.survivedRuntimeError(wording),
    summary: `${node} ${isMention ? 'stayed up, but mentioned a crash' : 'survived a runtime error'} ${where}: ${line}`,
    ...(Number.isFinite(origin.latestNs) && { atNs: origin.latestNs }),
    ...judgeSurvivedDefect({ kind, node, lines: [line], manner: 'defect', ...origin }, options),
  };
}
