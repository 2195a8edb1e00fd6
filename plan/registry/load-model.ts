import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { models } from '../../checkers/models/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import { UsageError } from '../../core/failure.ts';
import { importFile } from './import-file.ts';
import { lookUp } from '../../core/collections/lookup.ts';

/** Loads the model that `--model` names: a bundled one, or a file such as `./my-model.ts`. */
export async function loadModel(text: string): Promise<ModelEntry> {
  if (!isModelFile(text)) return lookUp('model', models, text);
  const path = resolve(text);
  if (!existsSync(path)) throw new UsageError(`expected a model, found no file at ${text}`);
  const exported = await importFile(path);
  if (isModelEntry(exported)) return exported;
  throw new UsageError(
    `${text}: expected a default export made by defineModel, such as ` +
      `export default defineModel({ name, operations, init, step })`,
  );
}

/** Whether the value of `--model` is a file path rather than the name of a bundled model. */
export function isModelFile(text: string): boolean {
  return /[/\\]|\.[cm]?[jt]s$/.test(text);
}

function isModelEntry(value: unknown): value is ModelEntry {
  return (
    typeof value === 'object' &&
    value !== null &&
    'create' in value &&
    typeof value.create === 'function' &&
    'name' in value &&
    'operations' in value
  );
}
