import { join } from 'node:path';
import { messageOf } from '../../../core/failure.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { mapNodeNames } from '../../../core/system/roles.ts';
import type { Run } from '../../../core/run/run.ts';
import type { TimelineEvent } from '../../../core/run/timeline.ts';
import { formatTimeline, parseTimeline } from '../../../reports/messages/timeline-log.ts';
import { buildTimeline } from '../../../reports/messages/timeline.ts';
import { isFile } from '../../../results/kinds.ts';
import { timelineFile, tryWriteArtifacts } from '../../../results/run-directory.ts';
import { isLink } from '../../../core/host/files.ts';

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
  const comments = names.map(([id, name]) => `${id} is ${JSON.stringify(name)}`);
  return tryWriteArtifacts(run, [
    { path: timelineFile, content: formatTimeline(events, comments) },
  ]);
}

/** Reads as much of a run's saved timeline as it can. It has no `timeline` if the run has none. */
export function readTimeline(run: Run): CreatedTimeline {
  const path = join(run.path, timelineFile);
  if (!isFile(path) || isLink(path)) return { problems: [] };
  try {
    const { events, damage } = parseTimeline(readTextFile(path));
    const problems = damage.map((each) => `${timelineFile} ${each}, so the report may lack events`);
    return { timeline: events, problems };
  } catch (error) {
    return { timeline: [], problems: [`${timelineFile} could not be read: ${messageOf(error)}`] };
  }
}
