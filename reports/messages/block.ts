import type { Run } from '../../core/run/run.ts';
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { createValuePattern } from '../../core/run/timeline.ts';
import { base64 } from '../base64.ts';
import { getChartData } from '../charts/chart-data.ts';
import type { FaultBand } from '../charts/fault-bands.ts';
import { getExplanation } from '../explanation/explain.ts';
import { count } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { findEvidenceRegions } from '../operations/evidence-regions.ts';
import { hasMessages, hasTimeline } from '../records.ts';
import { findFocus } from '../../diagnosis/focus.ts';
import { Nearest } from './nearest.ts';
import { formatTimelineEvent } from './timeline-log.ts';
import { buildTimeline, listSavedEvents } from './timeline.ts';
import { findCounterexample } from '../../diagnosis/evidence/witness.ts';
import { maxSteps } from '../explanation/explanation.ts';

/** The timeline of a failed run, as embedded in the page. */
export interface MessageBlock {
  /** Lines of `timeline.log`, in gzip and base64. */
  readonly lines: string;
  /** The moments to go to. The page opens at the first. */
  readonly places: readonly { readonly name: string; readonly atS: number }[];
  /** The written values that the violation is about. */
  readonly values: readonly string[];
  /** The operations of the witness, by their client's ID and their invocation. */
  readonly witness: readonly {
    readonly id: string;
    readonly callNs: number;
    readonly isCulprit: boolean;
  }[];
  readonly faults: readonly FaultBand[];
  /** Says what is omitted, if anything is. */
  readonly shown: string;
}

const maxEvents = 20_000;
/** Further away, only rare kinds of events and those with a followed value are kept. */
const maxDistantEvents = 2000;
const rareKinds = new Set<TimelineEvent['kind']>([
  'violation',
  'omitted',
  'fault',
  'start',
  'exit',
  'kill',
  'power',
  'damage',
  'stack',
]);

/** Returns null if the run has no timeline. */
export async function buildMessageBlock(run: Run): Promise<MessageBlock | null> {
  if (!hasTimeline(run) && !hasMessages(run)) return null;
  const all = hasTimeline(run) ? run.timeline : buildTimeline(run, listSavedEvents(run, []));
  const { atNs, values } = findFocus(run);
  const events = chooseEvents(all, atNs, values.map(createValuePattern));
  const omitted = all.length - events.length;
  return {
    lines: await compress(events.map(formatTimelineEvent).join('\n')),
    places: [{ name: 'the failure', atS: atNs / 1e9 }, ...listPlaces(run)],
    values: values.map((value) => shorten(value, 200)),
    witness: (findCounterexample(run)?.witness.operations ?? [])
      .slice(-maxSteps)
      .map(({ process, callNs, isCulprit = false }) => ({ id: `p${process}`, callNs, isCulprit })),
    faults: getChartData(run).bands,
    shown:
      omitted === 0
        ? ''
        : `timeline.log has ${count(omitted)} more, which are further from the failure or have no time.`,
  };
}

function chooseEvents(
  all: readonly TimelineEvent[],
  atNs: number,
  followed: readonly RegExp[],
): TimelineEvent[] {
  const near = new Nearest<TimelineEvent>(maxEvents);
  const rare = new Nearest<TimelineEvent>(maxDistantEvents);
  const ofValues = new Nearest<TimelineEvent>(maxDistantEvents);
  for (const event of all) {
    const { timeNs, kind, output = '' } = event;
    if (timeNs === null) continue;
    near.add(timeNs > atNs, () => event);
    if (rareKinds.has(kind)) rare.add(timeNs > atNs, () => event);
    if (followed.some((pattern) => pattern.test(output))) ofValues.add(timeNs > atNs, () => event);
  }
  const chosen = new Set([near, rare, ofValues].flatMap((each) => each.list()));
  return all.filter((event) => chosen.has(event));
}

function listPlaces(run: Run): MessageBlock['places'] {
  const steps = (getExplanation(run)?.steps ?? []).flatMap(({ when, label, timeNs }, at) =>
    when === '' ? [] : { name: shorten(`step ${at + 1}: ${label}`, 60), atS: timeNs / 1e9 },
  );
  const others = findEvidenceRegions(run)
    .slice(1)
    .map(({ name, focusToNs }) => ({
      name: shorten(`violation ${name}`, 60),
      atS: focusToNs / 1e9,
    }));
  return [...steps, ...others];
}

async function compress(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
  return base64(new Uint8Array(await new Response(stream).arrayBuffer()));
}
