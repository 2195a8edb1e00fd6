// Finds what the nodes began to log when they stopped serving.
//
// Programs word their errors as they like, and log harmless ones all the time. What sets the decisive
// lines apart is their timing: they are of a form that the node never logged while it served, and
// they go on for as long as the requests fail. The timestamps of programs have too many formats to
// rely on, so dtest keeps samples of the logs from the time when the cluster still served.
import type { Node } from '../../core/cluster/cluster.ts';
import { type LogCursor, isMonitored } from '../../core/cluster/incarnation.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { LogOnset } from '../../core/verdict/finding.ts';
import { removeTimeLabel } from '../logs/line-times.ts';
import { findUncaughtExceptions, normalizeLine } from '../logs/uncaught-exceptions.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';

/** The characters that a sample keeps of each log. Routine lines recur well within that. */
const maxSampleLength = 1 << 17;
const maxSamples = 6;
/** A line that appears less often is an event, and no symptom of the failing requests. */
const minRepetitions = 3;
/** If none of the new messages looks like an error, this many of them are quoted. */
const maxQuotedMessages = 4;

interface Sample {
  /** When it was complete, on the world's clock. */
  readonly timeNs: number;
  readonly texts: readonly string[];
}

/** Keeps the first sample of the logs and the latest ones. They are only parsed after a standstill. */
export class LogSamples {
  readonly #samples: Sample[] = [];
  readonly #nodes: readonly Node[];
  readonly #clock: Clock;
  readonly #cursor: LogCursor = new Map();

  constructor(nodes: readonly Node[], clock: Clock) {
    this.#nodes = nodes;
    this.#clock = clock;
  }

  /** Never rejects. The final pass over the logs reports those that cannot be read. */
  async take(): Promise<void> {
    const reads = this.#nodes.filter(isMonitored).map(async (node) => {
      let text = '';
      for await (const chunk of node.streamLogs(this.#cursor)) {
        if (typeof chunk === 'string') text = (text + chunk).slice(-maxSampleLength);
      }
      // A substring would keep its whole chunk in memory.
      return structuredClone(maskSecrets(text));
    });
    const texts = await Promise.all(reads.map((read) => read.catch(() => '')));
    this.#samples.push({ timeNs: this.#clock.nowNs(), texts });
    if (this.#samples.length > maxSamples) this.#samples.splice(1, 1);
  }

  /** Returns the first sample, and the others that were complete by a time of the world's clock. */
  listUntil(timeNs: number): readonly string[] {
    const early = this.#samples.filter((sample, at) => at === 0 || sample.timeNs <= timeNs);
    return early.flatMap(({ texts }) => texts);
  }
}

interface Candidate extends LogOnset {
  /** 2 for the report of an exception, 1 for another error, and otherwise 0. */
  readonly severity: number;
}

/** Returns the first of the new messages, and prefers errors. `usual` is text from before the standstill. */
export function findLogOnset(
  logs: ReadonlyMap<NodeId, string>,
  usual: readonly string[],
): LogOnset | undefined {
  const known = new Set(usual.flatMap((text) => text.split('\n')).map(classify));
  const firsts = [...logs].flatMap(([node, log]) => findCandidate(node, log, known) ?? []);
  // The logs of different nodes have no common order.
  const [best] = firsts.toSorted(
    (one, other) => other.severity - one.severity || other.count - one.count,
  );
  if (best === undefined) return undefined;
  const { severity: _severity, ...onset } = best;
  return onset;
}

function classify(line: string): string {
  const text = normalizeLine(line).trim();
  return text.startsWith('[dtest]') ? '' : classifyLogLine(text);
}

function findCandidate(
  node: NodeId,
  log: string,
  known: ReadonlySet<string>,
): Candidate | undefined {
  const lines = log.split('\n').map(removeTimeLabel);
  const forms = lines.map(classify);
  const places = Map.groupBy(forms.keys(), (at) => forms[at] as string);
  const listPlaces = (at: number): readonly number[] => places.get(forms[at] as string) ?? [];
  const isNew = (at: number): boolean => forms[at] !== '' && !known.has(forms[at] as string);
  const create = (at: number, quoted: readonly string[], severity: number): Candidate => ({
    node,
    line: at + 1,
    message: normalizeLine(lines[at] ?? '').trim(),
    count: listPlaces(at).length,
    lines: quoted.map(normalizeLine),
    severity,
  });

  // One exception can end the thread that serves, and is then logged only once.
  const exception = findUncaughtExceptions(log).find(({ at }) => isNew(at));
  if (exception !== undefined) return create(exception.at, exception.lines, 2);

  // Threads interleave their lines, so only the first appearance of each form is considered.
  const firsts = [...places.values()].flatMap((all) => {
    const [first = 0] = all;
    const goesOn = (all.at(-1) ?? 0) - first >= (lines.length - first) / 2;
    return isNew(first) && all.length >= minRepetitions && goesOn ? first : [];
  });
  const texts = firsts.map((at) => lines[at] as string);
  const errorAt = texts.findIndex(isError);
  if (errorAt < 0)
    return firsts[0] === undefined
      ? undefined
      : create(firsts[0], texts.slice(0, maxQuotedMessages), 0);
  const report = takeReport(texts.slice(errorAt));
  const messageAt = errorAt + report.findLastIndex(isError);
  return create(firsts[messageAt] as number, report, 1);
}

function isError(line: string): boolean {
  return findFirstError([line]) !== undefined;
}

/** Returns an error with its indented stack trace, after which some languages name the exception or its cause. */
function takeReport(lines: readonly string[]): readonly string[] {
  const after = lines.findIndex((line, at) => at > 0 && line.trimStart() === line);
  if (after < 0) return lines;
  return lines.slice(0, after > 1 && isError(lines[after] as string) ? after + 1 : after);
}
