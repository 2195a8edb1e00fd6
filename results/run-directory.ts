import { basename, dirname, join } from 'node:path';
import { readJsonFile } from '../core/host/text-file.ts';
import type { Artifact } from '../core/run/reporter.ts';
import { messageOf } from '../core/message-of.ts';
import { maskData, maskSecrets } from '../core/secrets/mask.ts';
import { findLinkAbove, removeInside, replaceInside, resolveInside } from '../core/host/files.ts';
import { pointLatestAt } from './latest.ts';
import { createTimestampedDirectory } from './timestamped-directory.ts';

/** The directory of a run: `<store>/<name>/<timestamp>/`. */
export interface RunDirectory {
  readonly path: string;
  readonly name: string;
  readonly timestamp: string;
}

export const historyFile = 'history.jsonl';
export const planFile = 'test.json';
export const systemCopyFile = 'system-file.txt';
export const benchFile = 'bench.json';
export const operationsFile = 'operations.jsonl';
export const resultsFile = 'results.json';
export const statusSamplesFile = 'sightings.jsonl';
export const messagesFile = 'messages.json';
export const timelineFile = 'timeline.log';
export const explanationFile = 'explanation.json';

/** Creates a unique run directory, and points `<store>/latest` at it. */
export async function createRunDirectory(
  store: string,
  given: string,
  startedAt: Date,
): Promise<RunDirectory> {
  // The commands that list results look only one level deep, and a system may be named `@acme/store`.
  const name = given.replaceAll(/[/\\]/g, '-');
  // The name may come from a queue's worker.
  resolveInside(store, name);
  const { path, timestamp } = await createTimestampedDirectory(join(store, name), startedAt);
  await pointLatestAt(store, path);
  return { path, name, timestamp };
}

/** Writes a JSON file atomically. */
export async function writeJson(path: string, value: unknown): Promise<void> {
  await replaceInside(dirname(path), basename(path), jsonArtifact(path, value).content);
}

/** Serializes a value as indented JSON and pairs it with an output path, without writing a file. */
export function jsonArtifact(
  path: string,
  value: unknown,
): { readonly path: string; readonly content: string } {
  return { path, content: `${JSON.stringify(maskData(value), null, 2)}\n` };
}

/** Pairs a text that comes from outside of dtest, such as a log, with an output path. */
export function textArtifact(path: string, text: string): Artifact {
  return { path, content: maskSecrets(text) };
}

export function readJson(path: string): Promise<unknown> {
  return Promise.try(readJsonFile, path);
}

/**
 * Writes a reporter's files. Rejects paths outside the run directory, and replaces symbolic links
 * instead of following them.
 */
export async function writeArtifacts(
  directory: Pick<RunDirectory, 'path'>,
  artifacts: readonly Artifact[],
): Promise<void> {
  for (const { path, content } of artifacts) {
    const link = findLinkAbove(directory.path, path);
    if (link !== undefined) await removeInside(directory.path, link);
    await replaceInside(directory.path, path, content);
  }
}

/** Writes as many of the files as possible, and returns a message for each that failed. */
export async function tryWriteArtifacts(
  directory: Pick<RunDirectory, 'path'>,
  artifacts: readonly Artifact[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const artifact of artifacts) {
    await writeArtifacts(directory, [artifact]).catch((error: unknown) => {
      const why = messageOf(error);
      errors.push(`${join(directory.path, artifact.path)} could not be written: ${why}`);
    });
  }
  return errors;
}

export function toRunDirectory(path: string): RunDirectory {
  return { path, name: basename(dirname(path)), timestamp: basename(path) };
}
