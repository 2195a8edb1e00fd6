// Remembers a measurement for as long as nothing has changed that a simulated start depends on.
// A seed must give the same run with and without the cache, so any doubt is a miss.
// cspell:ignore OLDPWD SHLVL
import { hash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { getCacheDirectory } from '../core/host/platform.ts';
import type { Plan } from '../core/run/run.ts';
import { readJson, tryWriteArtifacts } from '../results/run-directory.ts';
import { readProcessorFeatures } from '../worlds/simulator/linux/processor.ts';
import { packageRoot } from '../core/host/package-root.ts';
import { listFiles } from '../core/host/files.ts';
import type { Measurement } from './program-profile.ts';

const entryFile = 'measurement.json';
/** The parts of dtest that take part in a start. A checkout changes without a new version. */
const sourceDirectories = ['plan', 'core', 'runner', 'systems', 'workloads', 'worlds'];
/** A shell changes these between two commands. A system file may read any other variable. */
const shellVariables = new Set(['_', 'OLDPWD', 'SHLVL']);

interface Entry {
  readonly measurement: Measurement;
  /** The files of this machine that the programs have used. */
  readonly files: readonly string[];
  readonly fingerprint: string;
}

/** Returns the directory for a program's measurement, and for the logs of one that has failed. */
export function getMeasurementDirectory(plan: Plan): string {
  const { system, systemFile, workload, nodes, settings } = plan;
  const name = [system, resolve(systemFile?.path ?? '.'), workload, nodes, settings];
  return join(getCacheDirectory(), 'measurements', hashJson(name).slice(0, 16));
}

/** Resolves with the measurement of this plan, unless there is none or it may be outdated. */
export async function recallMeasurement(plan: Plan): Promise<Measurement | undefined> {
  // A system that was passed as a value has no hash.
  if (plan.systemFile === undefined) return undefined;
  try {
    const entry = (await readJson(join(getMeasurementDirectory(plan), entryFile))) as Entry;
    return entry.fingerprint === computeFingerprint(plan, entry) ? entry.measurement : undefined;
  } catch {
    return undefined;
  }
}

/** Never rejects, because the next command can measure again. */
export async function rememberMeasurement(
  plan: Plan,
  content: Omit<Entry, 'fingerprint'>,
): Promise<void> {
  if (plan.systemFile === undefined) return;
  const entry = { ...content, fingerprint: computeFingerprint(plan, content) } satisfies Entry;
  await tryWriteArtifacts({ path: getMeasurementDirectory(plan) }, [
    { path: entryFile, content: JSON.stringify(entry) },
  ]);
}

/** It covers the entry too, so that a damaged one is a miss. */
function computeFingerprint(
  plan: Plan,
  { measurement, files }: Omit<Entry, 'fingerprint'>,
): string {
  const environment = Object.entries(process.env).filter(([name]) => !shellVariables.has(name));
  // The plan has the hash of a program that dtest has built, and each use changes the time of that file.
  const foreignFiles = files.filter((path) => !path.startsWith(`${getCacheDirectory()}/`));
  return hashJson([
    measurement,
    plan,
    process.version,
    readProcessorFeatures(),
    environment.map((variable) => variable.join('=')).sort(),
    [...foreignFiles, ...listOwnFiles()].map(identifyFile),
  ]);
}

function listOwnFiles(): string[] {
  const directories = sourceDirectories.map((name) => join(packageRoot, name)).filter(existsSync);
  return [
    join(packageRoot, 'package.json'),
    ...directories.flatMap((directory) =>
      listFiles(directory).map((path) => join(directory, path)),
    ),
  ];
}

/** Unlike the time of modification, that of a change cannot be set back. */
function identifyFile(path: string): unknown {
  try {
    const { ino, size, ctimeMs } = statSync(path);
    return [path, ino, size, ctimeMs];
  } catch {
    return path;
  }
}

function hashJson(value: unknown): string {
  return hash('sha256', JSON.stringify(value));
}
