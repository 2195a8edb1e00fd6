import { delimiter, dirname, join, relative } from 'node:path';
import { messageOf } from '../../../core/failure.ts';
import {
  type Service,
  findComposeFiles,
  readCompose,
} from '../../../systems/custom/compose/compose-file.ts';
import { type ServiceGroup, countNodes, listTiers } from './compose-roles.ts';
import { formatSome } from './format-some.ts';
import type { Project } from './project.ts';

/** The services of a Compose file that may form a cluster. */
export interface ComposeCluster {
  /** The Compose file, and its override file if there is one. */
  readonly files: readonly string[];
  /** All services by program, the largest group first. */
  readonly groups: readonly ServiceGroup[];
  /** The groups that may be the system under test, the likeliest first. Never empty. */
  readonly tiers: readonly ServiceGroup[];
}

export interface ComposeSearch {
  readonly cluster: ComposeCluster | null;
  /** Why each other Compose file was not used. */
  readonly problems: readonly string[];
}

/** A word of a command that does not name the program: `--id=1` */
const argument = /^-|[\s=:]/;
/** The number in `node12`. */
const digits = /\d+/g;

/** Finds the first Compose file in which several services run the same program, or one uses another. */
export function findComposeCluster(project: Project): ComposeSearch {
  const { directory: path } = project;
  const problems: string[] = [];
  const candidates = listCandidates(project);
  for (const files of candidates) {
    const [file] = files;
    try {
      const { services } = readCompose(files.map((each) => join(path, each)));
      const groups = [...Map.groupBy(services, identifyProgram).values()].sort(
        (one, other) => countNodes(other) - countNodes(one),
      );
      const tiers = listTiers(groups);
      if (tiers.length > 0) {
        const others = describeOthers(project, files, candidates.slice(problems.length + 1));
        return { cluster: { files, groups, tiers }, problems: [...problems, ...others] };
      }
      problems.push(
        `${file} was not used: no two of its services run the same program, and \`depends_on\` shows no single application`,
      );
    } catch (error) {
      problems.push(`${file} was not used: ${messageOf(error).split('\n')[0] ?? ''}`);
    }
  }
  return { cluster: null, problems };
}

/** Lists the files that Compose would read together. As there, `COMPOSE_FILE` names them. */
function listCandidates({
  directory: root,
  composeFiles,
}: Project): readonly (readonly string[])[] {
  const named = process.env.COMPOSE_FILE ?? '';
  if (named !== '') return [named.split(delimiter)];
  const candidates: (readonly string[])[] = [];
  for (const { path } of composeFiles) {
    if (candidates.flat().includes(path)) continue;
    const directory = dirname(path);
    const defaults = findComposeFiles(join(root, directory)).map((name) => join(directory, name));
    candidates.push(defaults.includes(path) ? defaults : [path]);
  }
  return candidates;
}

/** A file that the chosen ones name is included or extended, and so is used. */
function describeOthers(
  { composeFiles }: Project,
  chosen: readonly string[],
  candidates: readonly (readonly string[])[],
): readonly string[] {
  const texts = composeFiles.filter(({ path }) => chosen.includes(path));
  const unused = candidates
    .map(([file = '']) => file)
    .filter(
      (file) => !texts.some(({ path, text }) => text.includes(relative(dirname(path), file))),
    );
  if (unused.length === 0) return [];
  const names = formatSome(unused, ', ');
  return [`unused Compose files: ${names}; to use one, run COMPOSE_FILE=PATH dtest init --force`];
}

/** The image and the leading words of the command, without what names an individual node. */
function identifyProgram({ name, container }: Service): string {
  const words = [...(container.entrypoint ?? []), ...(container.command ?? [])];
  const end = words.findIndex((word) => argument.test(word) || word.includes(name));
  const program = (end < 0 ? words : words.slice(0, end)).join(' ').replaceAll(digits, '');
  const { build, image } = container;
  return JSON.stringify([
    build === undefined ? image : [build.context, build.dockerfile, build.target],
    program,
  ]);
}
