import { dirname } from 'node:path';
import type { System } from '../../core/system/system.ts';
import { loadApi } from './api/load.ts';
import { type SystemDefinition, defineSystem } from './definition.ts';
import { importFile } from './import-file.ts';
import { discoverInCompose, discoverInDefinition } from './secrets.ts';
import { hashSourceFile } from './source-file.ts';
import { type Origin, createCustomSystem } from './create-system.ts';

/**
 * Loads the system that a file defines. Throws if the file cannot be imported or has no definition
 * as its default export.
 */
export async function loadSystem(path: string, importDefault = importFile): Promise<System> {
  const exported = await importDefault(path);
  if (!isDefinition(exported)) {
    throw new Error(
      'expected a default export made by defineSystem, such as export default defineSystem({ name, command, client })',
    );
  }
  return buildSystem(defineSystem(exported), {
    directory: dirname(path),
    file: hashSourceFile(path),
  });
}

/** Creates a system from a definition passed through the API. */
export function createSystemFromDefinition(definition: SystemDefinition<unknown>): Promise<System> {
  return buildSystem(defineSystem(definition), { directory: process.cwd() });
}

async function buildSystem(definition: SystemDefinition<unknown>, place: Origin): Promise<System> {
  discoverInDefinition(definition, place);
  const { api } = definition;
  const origin = api === undefined ? place : { ...place, api: await loadApi(api, place.directory) };
  if (definition.compose === undefined) return createCustomSystem(definition, origin, null);
  const { loadComposeProject } = await import('./compose/project.ts');
  const composed = loadComposeProject(definition.compose, origin.directory);
  discoverInCompose(composed);
  return createCustomSystem(definition, origin, composed);
}

function isDefinition(value: unknown): value is SystemDefinition<unknown> {
  return typeof value === 'object' && value !== null && 'name' in value;
}
