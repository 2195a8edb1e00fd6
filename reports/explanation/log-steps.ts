import { dropColors, shorten } from '../../core/visible-text.ts';
import { type Candidate, decay, weights } from './explanation.ts';
import type { Links } from './links/links.ts';
import type { Recording } from '../../diagnosis/links/recording.ts';
import type { Scene } from '../../diagnosis/scene.ts';
import { dropLabel, readLogTime } from './log-times.ts';
import { getEvidence } from '../../core/verdict/verdict.ts';
import type { EvidenceCrash } from '../../core/verdict/evidence.ts';

const maxStackLines = 12;
/** It tells nothing, and an async node gets it for every timer, connection and file. */
const tickInput = '{"kind":"tick"}';

/** A node in a crash loop repeats the same report; `results.json` has more. */
const maxCrashes = 3;

export interface ReportedCrash {
  readonly summary: string;
  readonly log: readonly string[];
  /** The calls of the thread that crashed, one in each line. */
  readonly stack: readonly string[];
}

function getCrashes({ part }: Scene): readonly EvidenceCrash[] {
  const evidence = getEvidence(part);
  return evidence.kind === 'crashes' ? evidence.crashes : [];
}

/** The first crash of each cause that the verdict reports. */
export function listCrashes(scene: Scene): ReportedCrash[] {
  const byCause = Map.groupBy(getCrashes(scene), (crash) =>
    [toKind(crash.lastMessage), ...formatStack(crash.stack)].join('\n'),
  );
  return [...byCause.values()]
    .slice(0, maxCrashes)
    .flatMap(([first]) => first ?? [])
    .map(({ summary, lastMessage, log, stack }) => ({
      summary,
      stack: formatStack(stack),
      // The end of a long report of a crash may be only a dump of registers.
      log:
        lastMessage === '' || log.some((line) => line.includes(lastMessage))
          ? log
          : [lastMessage, '…', ...log.slice(-2)],
    }));
}

/** Whether every crash is an exit that the program has chosen, and after which it has started again. */
export function mayExitByDesign(scene: Scene): boolean {
  const crashes = getCrashes(scene);
  const isDeliberate = ({ code, failedAfterHealing }: EvidenceCrash): boolean =>
    typeof code === 'number' && code < firstSignalCode && failedAfterHealing !== true;
  return crashes.length > 0 && crashes.every(isDeliberate);
}

/** A shell reports a process that a signal has ended with this code plus the signal's number. */
const firstSignalCode = 128;

/** Of the runtime's frames, only the one that the program has called says something. */
function formatStack(frames: EvidenceCrash['stack'] = []): string[] {
  const firstOwn = frames.findIndex(({ origin }) => origin !== 'runtime');
  return frames
    .filter(({ origin }, at) => firstOwn < 0 || origin !== 'runtime' || at === firstOwn - 1)
    .slice(0, maxStackLines)
    .map(({ name, location }) => `at ${shorten(name, 120)} (${location})`);
}

/** The crashes and exceptions that the verdict reports, with their logs and stack traces. */
export function listCrashSteps(scene: Scene): Candidate[] {
  const { node, atNs, anomaly } = scene.witness;
  const crashes = listCrashes(scene).map(({ summary, log, stack }) => ({
    text: `${summary}. Its log${stack.length > 0 ? ' and its stack' : ''}:`,
    log: [...log.map(dropColors), ...stack],
  }));
  const evidence = getEvidence(scene.part);
  const thrown = (evidence.kind === 'exceptions' ? evidence.thrown : [])
    .slice(0, 1)
    .map(({ node: own, stack, input }) => ({
      text:
        input === tickInput ? `${own} threw:` : `${own} threw at the input ${shorten(input, 300)}`,
      log: stack.split('\n').slice(0, maxStackLines),
    }));
  return [...crashes, ...thrown].map((report, at) => ({
    ...report,
    kind: 'log',
    timeNs: at === 0 ? (atNs ?? Infinity) : Infinity,
    nodes: at === 0 && node !== undefined ? [node] : [],
    label: anomaly,
    ...(at === 0 && { isBlamed: true }),
    weight: weights.culprit,
  }));
}

const maxLines = 4;
const maxNodes = 3;
/** How long before the first operation, and after the violation, a line may be. */
const leadNs = 1e9;
const trailNs = 0.3e9;
const outageTrailNs = 4e9;
/** How long a process takes to report its crash. */
const reportNs = 1e6;

interface Line {
  readonly text: string;
  /** The same for lines that differ only in numbers and identifiers. */
  readonly kind: string;
  /** On the run's clock; null if the line has no recognizable time. */
  readonly timeNs: number | null;
}

/** The few lines of each node's log that are unusual for this run. */
export function listLogSteps(whole: Scene, { evidence, recording }: Links): Candidate[] {
  // dtest waits for minutes before it calls an outage lasting, but only its beginning tells why.
  const outage = evidence.find(({ kind }) => kind === 'outage');
  const scene = outage
    ? { ...whole, fromNs: outage.fromNs, toNs: outage.atNs + outageTrailNs }
    : whole;
  const shown = new Set(listCrashes(scene).flatMap(({ log }) => log.map(toKind)));
  const all = readLogs(scene, recording).map(({ node, lines }) => ({
    node,
    lines: lines.filter(
      ({ text, kind }, at) =>
        !isStackFrame(lines, at) &&
        /^(?!\[dtest\])\S.*\p{L}{3}/u.test(dropLabel(text)) &&
        !shown.has(kind),
    ),
  }));
  const crash = evidence.find(({ kind }) => kind === 'crash');
  const steps = all.flatMap(({ node, lines: own }): Candidate[] => {
    // The step of a crash quotes its report.
    const endNs = crash?.nodes[0] === node ? crash.atNs - reportNs : Infinity;
    const lines = own.filter(({ timeNs }) => timeNs === null || timeNs < endNs);
    const isDated = lines.filter(({ timeNs }) => timeNs !== null).length > lines.length / 2;
    const unusual = isDated ? findNewLines(lines, scene) : findProblemLines(lines);
    const about = lines.filter(({ text }) => namesValue(text, scene)).slice(-2);
    const rate = (line: Line): number =>
      about.includes(line) ? 2 : Number(problem.test(line.kind));
    const chosen = [...new Set([...about, ...unusual.toReversed()])]
      .sort((one, other) => rate(other) - rate(one))
      .slice(0, maxLines);
    const [best] = chosen;
    if (best === undefined) return [];
    const ordered = lines.filter((line) => chosen.includes(line));
    const timeNs = isDated ? (ordered.find((line) => line.timeNs !== null)?.timeNs ?? null) : null;
    return [
      {
        kind: 'log',
        timeNs: timeNs ?? Infinity,
        nodes: [node],
        label: 'log lines',
        text: `an excerpt from the log of ${node}${timeNs === null ? ', whose lines have no time' : ''}:`,
        log: ordered.map(({ text }) => shorten(text, 240)),
        weight: (scene.nodes.has(node) ? weights.suspect - 5 : weights.context) + 8 * rate(best),
      },
    ];
  });
  return decay(steps, 10).slice(0, maxNodes);
}

/** In a stack trace of Go, the name of each function stands between two indented locations. */
function isStackFrame(lines: readonly Line[], at: number): boolean {
  return [lines[at - 1], lines[at + 1]].every((line) => /^\s/u.test(dropLabel(line?.text ?? '')));
}

/** A saved log may have only its end, while a recording has the lines around the violation. */
function readLogs(
  { logs = [], facts, toNs }: Scene,
  { events }: Recording,
): { node: string; lines: Line[] }[] {
  if (!events.some(({ kind }) => kind === 'start')) {
    return logs.map(({ node, lines }) => ({
      node,
      lines: Array.from(lines, (text) => ({
        text: dropColors(text),
        kind: toKind(dropLabel(dropColors(text))),
        timeNs: readLogTime(dropColors(text), facts, toNs),
      })),
    }));
  }
  const printed = events.filter(({ kind }) => kind === 'log');
  return Array.from(
    Map.groupBy(printed, ({ node }) => node),
    ([node, own]) => ({
      node,
      lines: own.map(({ output = '', timeNs }) => ({
        // The program's own timestamps are on another clock.
        text: `${(timeNs / 1e9).toFixed(4)} | ${output}`,
        kind: toKind(output),
        timeNs,
      })),
    }),
  );
}

const problem = /\b(?:warn(?:ing)?|error|fatal|panic|severe|critical)\b/iu;

/** The first line of each kind around the damage, unless the node logged that kind while all was well. */
function findNewLines(lines: readonly Line[], { faults, fromNs, toNs }: Scene): Line[] {
  const overlapping = faults.find(({ end }) => (end?.timeNs ?? Infinity) >= fromNs - leadNs);
  const startNs = Math.max(0, Math.min(fromNs - leadNs, overlapping?.begin.timeNs ?? Infinity));
  const calmNs = Math.min(faults[0]?.begin.timeNs ?? Infinity, startNs);
  const usual = new Set(
    lines.filter(({ timeNs }) => timeNs !== null && timeNs <= calmNs).map(({ kind }) => kind),
  );
  const near = lines.filter(
    ({ timeNs, kind }) =>
      timeNs !== null && timeNs > startNs && timeNs <= toNs + trailNs && !usual.has(kind),
  );
  return [...Map.groupBy(near, ({ kind }) => kind).values()].flatMap((same) => same.slice(0, 1));
}

/** Without times, nothing relates a line to the violation, so only one of each kind of problem counts. */
function findProblemLines(lines: readonly Line[]): Line[] {
  const problems = lines.filter(({ kind }) => problem.test(kind));
  return [...new Map(problems.map((line) => [line.kind, line])).values()];
}

function namesValue(text: string, { followed }: Scene): boolean {
  const words = new Set(text.replaceAll(/\d+(?:[-:/.]\d+){2,}\w*/gu, '').match(/[\w-]+/gu));
  return followed.some(({ key, value }) => {
    const name = JSON.stringify(value).replaceAll('"', '');
    // A short number alone could be anything.
    return words.has(name) && (name.length > 3 || (key !== name && words.has(key)));
  });
}

function toKind(line: string): string {
  return line
    .trim()
    .slice(0, 300)
    .replaceAll(/\w*\d[\w.]*/gu, '#');
}
