import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CheckedFile } from '../check/check-source.ts';
import { type CheckOptions, check } from '../check/check.ts';
import { toJsonLines } from './records.ts';

/** Checks one history, given as events or as a file. */
export async function checkOne(call: CheckOptions): Promise<CheckedFile> {
  return (await check({ threads: 1, ...call })).files[0] as CheckedFile;
}

/** Checks a history given as the records of a JSON Lines file. */
export function checkRecords(
  records: readonly object[],
  call?: CheckOptions,
): Promise<CheckedFile> {
  return checkText('h.jsonl', toJsonLines(records), call);
}

/** Checks a history given as the text of a file with this name. */
export async function checkText(
  name: string,
  text: string,
  call: CheckOptions = {},
): Promise<CheckedFile> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-check-text-'));
  try {
    const path = join(directory, name);
    writeFileSync(path, text);
    return await checkOne({ ...call, files: path });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** The library options for flags that dtest has printed, such as `--map key=path --init 0`. */
export function parsePrintedFlags(flags: string): CheckOptions {
  const options: Record<string, unknown> = {};
  for (const flag of flags.split(/ (?=--)/)) {
    const [, name = '', quoted = ''] = /^--(\S+) '?(.*?)'?$/.exec(flag) ?? [];
    const value = quoted.replaceAll(String.raw`'\''`, "'");
    const option = name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
    if (['map', 'mapValue', 'ignoreField', 'accounts'].includes(option))
      options[option] = [options[option] ?? [], value].flat();
    else options[option] = option === 'init' ? JSON.parse(value) : value;
  }
  return options;
}

/** The verdict, and then the verdict after each choice that it offers. */
export async function followChoices(
  records: readonly object[],
  call: CheckOptions = {},
): Promise<readonly string[]> {
  const { verdict } = await checkRecords(records, call);
  const verdicts: string[] = [verdict.valid];
  for (const { flags } of (verdict.details?.choices ?? []) as readonly { flags: string }[]) {
    verdicts.push(
      (await checkRecords(records, { ...call, ...parsePrintedFlags(flags) })).verdict.valid,
    );
  }
  return verdicts;
}
