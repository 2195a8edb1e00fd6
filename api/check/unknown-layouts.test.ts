import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { findGaps } from '../../checkers/formats/draft/source-text.ts';
import { tries } from '../../core/testing/tries.ts';
import {
  type RecorderLayout,
  recordedHistories,
  recorderLayouts,
  writeRecording,
} from '../testing/recorder-layouts.ts';
import type { CheckedFile } from './check-source.ts';
import { isInputError } from './input-errors.ts';
import { type CheckOptions, check } from './check.ts';
import { createSettings } from './settings.ts';
import { generateMapping } from './write-mapping.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-unknown-layouts-'));
afterAll(() => rmSync(directory, { recursive: true }));
let files = 0;

function save(name: string, text: string): string {
  const path = join(directory, `${files++}-${name}`);
  writeFileSync(path, text);
  return path;
}

/** Undefined if the file is rejected. */
async function tryCheck(path: string, options: CheckOptions): Promise<CheckedFile | undefined> {
  try {
    return (await check({ threads: 1, ...options, files: path })).files[0] as CheckedFile;
  } catch (error) {
    if (isInputError(error)) return undefined;
    throw error;
  }
}

/** The options of the advised flags, unless the advice is to write a mapping. */
function parseAdvice(checked: CheckedFile | undefined): CheckOptions | undefined {
  const flags = (checked?.verdict.details?.advice ?? []) as readonly string[];
  const select = (name: string): string[] =>
    flags.flatMap((flag) => new RegExp(`^${name} '?(.*?)'?$`).exec(flag)?.[1] ?? []);
  const options = { map: select('--map'), mapValue: select('--map-value') };
  return options.map.length + options.mapValue.length === 0 ? undefined : options;
}

/** Answers one gap as the author of the recorder would, who accepts dtest's suggestion if there is one. */
function fillGap(lines: readonly string[], at: number, { outcomes, ops }: RecorderLayout): string {
  const line = lines[at] ?? '';
  const findMeaning = (words: object, text: string): string | undefined =>
    Object.entries(words).find(([, word]) =>
      new RegExp(`(?:=== |case |includes\\()'?${word}\\b`, 'i').test(text.split('&&').at(-1) ?? ''),
    )?.[0];
  if (line.trim() === 'TODO;') return '';
  if (line.includes('return TODO'))
    return line.replace('TODO', `'${findMeaning(outcomes, line) ?? 'not-found'}'`);
  if (line.includes('op: TODO')) return `op: '${findMeaning(ops, lines[at - 3] ?? '') ?? ''}',`;
  const [, suggestion = 'TODO'] = /Perhaps (\{.*?\}|.*)/.exec(lines[at - 1] ?? '') ?? [];
  return line.replace('TODO', suggestion);
}

async function checkWithGeneratedMapping(
  path: string,
  layout: RecorderLayout,
): Promise<CheckedFile | undefined> {
  const source = { name: path, path, bytes: 0 };
  const draft = await generateMapping(source, await createSettings({}), { command: '' });
  const gaps = findGaps(draft);
  expect(gaps.length, draft).toBeLessThanOrEqual(5);
  if (gaps.length > 0)
    expect(await tryCheck(path, { mapping: save('m.ts', draft) })).toBeUndefined();
  const lines = draft.split('\n');
  const filled = lines.map((line, at) =>
    gaps.includes(at + 1) ? fillGap(lines, at, layout) : line,
  );
  const checked = await tryCheck(path, { mapping: save('m.ts', filled.join('\n')) });
  expect(checked?.verdict.valid ?? 'unknown', `${checked?.verdict.summary}\n${draft}`).not.toBe(
    'unknown',
  );
  return checked;
}

it('an unknown layout reaches its true verdict by the advice or the generated mapping, and no other', async () => {
  const property = fc.asyncProperty(
    recordedHistories,
    recorderLayouts,
    async (histories, layout) => {
      for (const [truth, history] of Object.entries(histories)) {
        const { name, text } = writeRecording(history, layout);
        const path = save(name, text);
        const first = await tryCheck(path, {});
        expect([truth, 'unknown'], first?.verdict.summary).toContain(
          first?.verdict.valid ?? 'unknown',
        );
        const advised = parseAdvice(first);
        if (advised !== undefined)
          expect((await tryCheck(path, advised))?.verdict.valid).toBe(truth);
        const mapped = await checkWithGeneratedMapping(path, layout);
        expect(mapped?.verdict.valid, mapped?.verdict.summary).toBe(truth);
      }
    },
  );
  await fc.assert(property, { seed: 44, numRuns: tries(60), endOnFailure: true });
});
