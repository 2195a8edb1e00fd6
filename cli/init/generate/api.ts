// Generates the field `api` from the project's OpenAPI description, or else from its example requests.
import { messageOf } from '../../../core/message-of.ts';
import { loadApi } from '../../../systems/custom/api/load.ts';
import type { Project } from '../sources/project.ts';
import type { ClientSection } from './client.ts';
import { quote } from './code.ts';
import type { Launch } from './launch.ts';

/**
 * The workload `api` needs no client, so the field replaces one that has only placeholders, or that nothing
 * but the description suggests. A description does not say whether a route stores a value under any key.
 */
export async function addApi(
  { isUnconfirmed, ...client }: ClientSection & { readonly isUnconfirmed: boolean },
  { openApiFiles, httpFiles, directory }: Project,
  { lines: launchLines }: Launch,
  notes: string[],
): Promise<ClientSection> {
  const files = [...openApiFiles, ...httpFiles];
  if (launchLines.some(({ code }) => code.startsWith('kubernetes:')) && files.length > 0) {
    notes.push(
      'the file has no `api`, because generated requests do not run in Kubernetes; use --force with a --start for each node',
    );
    return client;
  }
  for (const { path } of files) {
    try {
      await loadApi(path, directory);
    } catch (error) {
      notes.push(`the file has no \`api\` from ${messageOf(error)}`);
      continue;
    }
    const line = { code: `api: ${quote(`./${path}`)},`, origin: 'For the workload api.' };
    const found = `the API, for generated requests (${path})`;
    if (client.isUnknown !== true && !isUnconfirmed)
      return { ...client, lines: [line, ...client.lines], found: [...client.found, found] };
    notes.push(
      'the file has no `client`; to test concurrent requests too, use --force with a --curl for a write and a read of one key',
    );
    const preamble = "import { defineSystem } from 'dtest';";
    return { preamble, lines: [line], found: [found], guessed: [], open: [] };
  }
  return client;
}
