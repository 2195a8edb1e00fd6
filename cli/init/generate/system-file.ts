import type { Project } from '../sources/project.ts';
import type { ClientSection } from './client.ts';
import { type Line, type Section, indent, quote } from './code.ts';

/** Generates the TypeScript source of the system file. A comment gives the origin of each line. */
export function generateSystemFile(
  project: Project,
  launch: Section,
  client: ClientSection,
): string {
  const source =
    project.manifest?.name === undefined ? 'the name of the directory' : 'package.json';
  const name = { code: `name: ${quote(project.name)},`, origin: `From ${source}.` };
  return [
    client.preamble,
    '',
    'export default defineSystem({',
    ...indent([name, ...launch.lines, ...client.lines]).map(formatLine),
    '});',
    '',
  ].join('\n');
}

function formatLine({ code, origin }: Line): string {
  return origin === undefined ? code : `${code} // ${origin.replaceAll(/\s+/g, ' ')}`;
}
