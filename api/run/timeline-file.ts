import { join } from 'node:path';
import { messageOf } from '../../core/failure.ts';
import { mapNodeNames } from '../../core/system/roles.ts';
import type { Run } from '../../core/run/run.ts';
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { splitLines } from '../../histories/formats/lines.ts';
import { formatTimelineEvent, parseTimelineEvent } from '../../reports/messages/timeline-log.ts';
import { buildTimeline } from '../../reports/messages/timeline.ts';
import { isFile } from '../../results/kinds.ts';
import { textChunks } from '../../results/lines.ts';
import { isLink, timelineFile, tryWriteArtifacts } from '../../results/run-directory.ts';

interface CreatedTimeline {
  readonly timeline?: readonly TimelineEvent[] | undefined;
  /** Why it could not be built or written. The verdict does not depend on it. */
  readonly problems: readonly string[];
}

/** Builds a run's timeline. It is saved unless it is provisional, because a later report may build a better one. */
export async function createTimeline(
  run: Run,
  listNodeEvents: () => readonly TimelineEvent[],
  { isProvisional = false } = {},
): Promise<CreatedTimeline> {
  try {
    const timeline = buildTimeline(run, listNodeEvents());
    return { timeline, problems: isProvisional ? [] : await writeTimeline(run, timeline) };
  } catch (error) {
    return { problems: [`${timelineFile} could not be built: ${messageOf(error)}`] };
  }
}

/** Resolves with a message if the file could not be written. */
function writeTimeline(run: Run, events: readonly TimelineEvent[]): Promise<readonly string[]> {
  const names = [...mapNodeNames(run.plan)].filter(([id, name]) => id !== name);
  const lines = [
    "# seconds, node, kind, ID (m: message, p: client, f: fault), description | the system's data",
    ...names.map(([id, name]) => `# ${id} is ${JSON.stringify(name)}`),
    ...events.map(formatTimelineEvent),
  ];
  return tryWriteArtifacts(run, [{ path: timelineFile, content: `${lines.join('\n')}\n` }]);
}

/** Returns undefined if the run has no timeline. */
export function readTimeline(run: Run): TimelineEvent[] | undefined {
  const path = join(run.path, timelineFile);
  if (!isFile(path) || isLink(path)) return undefined;
  return [...splitLines(textChunks(path), path)].flatMap(
    ({ text }) => parseTimelineEvent(text) ?? [],
  );
}
