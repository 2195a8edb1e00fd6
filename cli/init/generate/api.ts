// Generates the field `api` from the project's OpenAPI description.
import { messageOf } from '../../../core/message-of.ts';
import { loadApi } from '../../../systems/custom/api/load.ts';
import type { Project } from '../sources/project.ts';
import type { ClientSection } from './client.ts';
import { quote } from './code.ts';
import type { Launch } from './launch.ts';

/** The workload `api` needs no client, so the field replaces one that has only placeholders. */
export async function addApi(
  client: ClientSection,
  { openApiFiles, directory }: Project,
  { lines: launchLines }: Launch,
  notes: string[],
): Promise<ClientSection> {
  const hasContainers = launchLines.some(({ code }) => /^(?:compose|kubernetes):/.test(code));
  if (hasContainers && openApiFiles.length > 0) {
    notes.push(
      'the file has no `api`, because generated requests need nodes that a `command` starts; use --force with a --start for each node',
    );
    return client;
  }
  for (const { path } of openApiFiles) {
    try {
      await loadApi(path, directory);
    } catch (error) {
      notes.push(`the file has no \`api\` from ${messageOf(error)}`);
      continue;
    }
    const line = { code: `api: ${quote(`./${path}`)},`, origin: 'For the workload api.' };
    const found = `the API, for generated requests (${path})`;
    if (client.isUnknown !== true)
      return { ...client, lines: [line, ...client.lines], found: [...client.found, found] };
    const preamble = "import { defineSystem } from 'dtest';";
    return { preamble, lines: [line], found: [found], guessed: [], open: [] };
  }
  return client;
}
