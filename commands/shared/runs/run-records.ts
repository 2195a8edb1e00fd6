import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../core/failure.ts';
import type { Run } from '../../../core/run/run.ts';
import {
  type RunDirectory,
  explanationFile,
  historyFile,
  messagesFile,
  readJson,
  tryWriteArtifacts,
} from '../../../results/run-directory.ts';
import { type ExplainOptions, explainRun } from '../explain/explain-run.ts';
import { type ProtocolRecording, recordProtocol } from '../explain/record-protocol.ts';
import type { TimelineEvent } from '../../../core/run/timeline.ts';
import { readNodeLogs } from '../../../histories/check/run-logs.ts';
import { needsTimeline } from '../../../diagnosis/focus.ts';
import { listSavedEvents } from '../../../reports/messages/timeline.ts';
import { createTimeline, readTimeline } from './timeline-file.ts';

/**
 * Returns an invalid run extended with its timeline, the messages around its violations and the
 * explanation of its counterexample. Computing them may repeat the simulation, so they are cached
 * in the run's directory.
 */
export async function withRecords(
  run: Run,
  directory: RunDirectory,
  { canSimulate = true }: Pick<ExplainOptions, 'canSimulate'> = {},
): Promise<{ readonly run: Run; readonly problems: readonly string[] }> {
  const saved = readTimeline(run);
  const warnings: string[] = [];
  const warn =
    (what: string) =>
    (error: unknown): null => {
      warnings.push(`${what} could not be made: ${messageOf(error)}`);
      return null;
    };
  let recording: Promise<ProtocolRecording | null> | undefined;
  const record = async (): Promise<ProtocolRecording | null> =>
    canSimulate ? (recording ??= recordProtocol(run)) : null;
  // The story reports the error.
  const tryRecord = (): Promise<ProtocolRecording | null> => record().catch(() => null);
  const messages = await loadOrCreate(
    directory,
    { file: messagesFile, lists: ['windows'] },
    async () => (await tryRecord())?.messages ?? null,
  );
  const withMessages = { ...run, ...(messages && { messages }) };
  const lacksTimeline = saved.timeline === undefined && needsTimeline(run.results);
  const traced = lacksTimeline ? await tryRecord() : null;
  const listNodeEvents = (): readonly TimelineEvent[] =>
    traced?.events ?? listSavedEvents(withMessages, [...readNodeLogs(join(run.path, historyFile))]);
  const { timeline, problems } = lacksTimeline
    ? await createTimeline(withMessages, listNodeEvents, { isProvisional: !canSimulate })
    : saved;
  const recorded = { ...withMessages, ...(timeline && { timeline }) };
  const lists = ['story', 'settings', 'steps', 'nodes'];
  // The story derives from the run, so one that lacks a headline is written again.
  const isOutdated = ({ headline }: Saved): boolean => headline === undefined;
  const explanation = await loadOrCreate(
    directory,
    { file: explanationFile, lists, isOutdated, isProvisional: !canSimulate },
    () => explainRun(recorded, { canSimulate, record }).catch(warn('the story')),
  );
  return {
    run: { ...recorded, ...(explanation && { explanation }) },
    problems: [...problems, ...warnings],
  };
}

type Saved = Readonly<Record<string, unknown>>;

interface RecordFile {
  readonly file: string;
  /** The fields that must be arrays. */
  readonly lists: readonly string[];
  readonly isOutdated?: (saved: Saved) => boolean;
  /** A new record is not saved, because a later report may create a better one. */
  readonly isProvisional?: boolean;
}

/** Reads a record from the run's directory, or creates and saves it. The verdict does not depend on it. */
async function loadOrCreate<Content extends object>(
  directory: RunDirectory,
  { file, lists, isOutdated, isProvisional = false }: RecordFile,
  make: () => Promise<Content | null>,
): Promise<Content | null> {
  const path = join(directory.path, file);
  if (existsSync(path)) {
    const saved = (await readJson(path).catch(() => null)) as Saved | null;
    // It may come from a newer dtest.
    const isKnown = saved?.schema === 1 && lists.every((name) => Array.isArray(saved[name]));
    if (!isKnown) return null;
    if (isOutdated?.(saved) !== true) return saved as Content;
  }
  const made = await make();
  // If the disk is full, the record is created again with the next report.
  if (made !== null && !isProvisional)
    await tryWriteArtifacts(directory, [{ path: file, content: `${JSON.stringify(made)}\n` }]);
  return made;
}
