import { join } from 'node:path';
import { mapNodeNames } from '../../core/system/roles.ts';
import type { Run } from '../../core/run/run.ts';
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { splitLines } from '../../histories/formats/lines.ts';
import { formatTimelineEvent, parseTimelineEvent } from '../../reports/messages/timeline-log.ts';
import { isFile } from '../../results/kinds.ts';
import { textChunks } from '../../results/lines.ts';
import { isLink, timelineFile, tryWriteArtifacts } from '../../results/run-directory.ts';

/** Resolves with a message if the file could not be written. */
export function writeTimeline(
  run: Run,
  events: readonly TimelineEvent[],
): Promise<readonly string[]> {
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
