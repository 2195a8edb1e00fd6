/* Generates `files` from configuration files, with dtest's addresses and data directory in them. */
import { basename, extname } from 'node:path';
import { type Token, readConfigFile, tokenize } from '../sources/config-files.ts';
import type { SourceFile } from '../sources/project.ts';
import { type Endpoint, isEndpointSetting, parseEndpoint, toPhrase } from '../sources/settings.ts';
import { type Line, type Template, formatString, formatTemplateLiteral, quote } from './code.ts';
import { isDataPath } from './generalize.ts';
import { type Column, type PortRole, findOwner, nameRole } from './layout.ts';

/** The configuration file that one setting of the start commands names. */
export interface Config {
  readonly column: Column;
  /** The file of each node. All may be the same. */
  readonly files: readonly SourceFile[];
  /** The name of the generated file in `dataDir`. */
  readonly name: string;
}

/** An endpoint in a file. */
interface Mention {
  readonly name: string;
  readonly endpoint: Endpoint;
}

/** The end of `localhost:7001`. */
const trailingPort = /\d+\/?$/;
/** `bind host` */
const hostPhrase = /\b(?:host|hostname|ip)$/;
/** `nodes[2]` */
const nodeReference = /^nodes\[(\d+)\]/;

/** Finds the first setting that names a file with a port for every node. */
export function findConfig(directory: string, columns: readonly Column[]): Config | undefined {
  for (const column of columns) {
    const files = column.cells.flatMap((cell) => readConfigFile(directory, cell) ?? []);
    const hasPorts = files.every((file) => listMentions(file).length > 0);
    if (files.length !== column.cells.length || !hasPorts) continue;
    const names = new Set(files.map(({ path }) => basename(path)));
    const [name = ''] = names;
    return { column, files, name: names.size === 1 ? name : `config${extname(name)}` };
  }
  return undefined;
}

function isLocalHost(host: string): boolean {
  return ['', 'localhost', '127.0.0.1', '0.0.0.0'].includes(host);
}

function toEndpoint({ name, text }: Token): Endpoint | null {
  if (name === undefined) return null;
  const style = name.startsWith('#') ? 'positional' : 'separate';
  return isEndpointSetting({ name, style, values: [text] }) ? parseEndpoint(text) : null;
}

function listMentions({ text }: SourceFile): readonly Mention[] {
  return tokenize(text).flatMap((token) => {
    const endpoint = toEndpoint(token);
    return endpoint === null ? [] : [{ name: token.name ?? '', endpoint }];
  });
}

/**
 * Finds the ports that only the files state: those that differ from file to file, and those of a
 * list that has an entry for every node.
 */
export function findFileRoles({ files }: Config, known: readonly PortRole[]): readonly PortRole[] {
  const byName = files.map((file) => Map.groupBy(listMentions(file), ({ name }) => name));
  const entries = [...(byName[0] ?? [])];
  const own = entries.map(([name]) => byName.flatMap((each) => each.get(name)?.[0] ?? []));
  const lists = entries.map(([, mentions]) => mentions);
  // One command may stand for all nodes of the longest list.
  const size = files.length > 1 ? files.length : Math.max(...lists.map(({ length }) => length));
  const roles = [...known];
  for (const mentions of [...own, ...lists]) {
    const endpoints = mentions.map(({ endpoint }) => endpoint);
    const distinct = new Set(endpoints.map(({ host, port }) => `${host}:${port}`));
    const isKnown = endpoints.some((each) => roles.some((role) => findOwner(role, each) >= 0));
    if (endpoints.length < size || distinct.size !== endpoints.length || isKnown) continue;
    roles.push({ name: nameRole(mentions[0]?.name ?? '', roles), endpoints });
  }
  return roles.slice(known.length);
}

/** The generated contents of a configuration file. */
export interface GeneratedFile {
  /** The entry of `files`. */
  readonly lines: readonly Line[];
  /** The number of nodes whose addresses the files contain. */
  readonly size: number;
  /** Whether a file has the address of another node. */
  readonly hasPeers: boolean;
  /** The addresses that belong to no node, and were copied. */
  readonly fixed: readonly string[];
}

/** A token, and the node and the port that it names. */
interface Reference {
  readonly endpoint: Endpoint;
  readonly owner: number;
  /** `port`, or a field of `ports`. */
  readonly field: string;
}

/** Generates one template for all nodes if their files have the same structure, or else one for each. */
export function generateFile({ files, name }: Config, roles: readonly PortRole[]): GeneratedFile {
  const tokens = files.map(({ text }) => tokenize(text));
  const references = tokens.map((each) => each.map((token) => findReference(token, roles)));
  const templates = tokens.map((each, node) =>
    each.map((_, at) => generalizeToken(each, references[node] ?? [], at)),
  );
  const isAlike = new Set(templates.map(({ length }) => length)).size === 1;
  const code = isAlike
    ? formatTemplateLiteral(mergeTemplates(templates))
    : `[${templates.map((each) => formatTemplateLiteral(each.flat())).join(', ')}][index] ?? ''`;
  const paths = [...new Set(files.map(({ path }) => path))].join(', ');
  const fixed = tokens.flatMap((each, node) =>
    each.filter((token, at) => toEndpoint(token) !== null && references[node]?.[at] === undefined),
  );
  const owners = references.map((each) => each.flatMap((reference) => reference?.owner ?? []));
  return {
    lines: [{ code: `${quote(name)}: ${code},`, origin: `From ${paths}.` }],
    size: Math.max(0, ...owners.flat()) + 1,
    hasPeers: owners.some((each, node) => each.some((owner) => owner !== node)),
    fixed: [...new Set(fixed.map(({ text }) => text))],
  };
}

function findReference(token: Token, roles: readonly PortRole[]): Reference | undefined {
  const endpoint = toEndpoint(token);
  const role = roles.find((each) => endpoint !== null && findOwner(each, endpoint) >= 0);
  if (endpoint === null || role === undefined) return undefined;
  const field = role === roles[0] ? 'port' : `ports.${role.name}`;
  return { endpoint, owner: findOwner(role, endpoint), field };
}

function generalizeToken(
  tokens: readonly Token[],
  references: readonly (Reference | undefined)[],
  at: number,
): Template {
  const { name, text = '' } = tokens[at] ?? {};
  const reference = references[at];
  if (reference !== undefined) {
    const { endpoint, owner, field } = reference;
    const port = { expression: `nodes[${owner}]?.${field}` };
    // All local nodes share a host, so only a name such as `node2` has to be replaced.
    if (endpoint.host === undefined || isLocalHost(endpoint.host))
      return [text.replace(trailingPort, ''), port];
    return [endpoint.scheme, { expression: `nodes[${owner}]?.host` }, ':', port];
  }
  if (name === undefined) return [text];
  if (hostPhrase.test(toPhrase(name)) && !isLocalHost(text)) return [{ expression: 'host' }];
  if (!isDataPath(name, [text])) return [text];
  return [{ expression: 'dataDir' }, `/${basename(text) === '.' ? 'data' : basename(text)}`];
}

/** Merges the templates of the nodes, token by token. */
function mergeTemplates(templates: readonly (readonly Template[])[]): Template {
  return (templates[0] ?? []).flatMap((first, at): Template => {
    const variants = templates.map((each) => each[at] ?? []);
    const agree = (rewrite: (expression: string, node: number) => string): Template | undefined => {
      const rewritten = variants.map((template, node) =>
        template.map((part) =>
          typeof part === 'string' ? part : { expression: rewrite(part.expression, node) },
        ),
      );
      return new Set(rewritten.map(formatString)).size === 1 ? rewritten[0] : undefined;
    };
    if (agree((expression) => expression) !== undefined) return first;
    return (
      agree((expression, node) => expression.replace(`nodes[${node}]?.`, '')) ??
      agree(referToPeer) ?? [{ expression: `[${variants.map(formatString).join(', ')}][index]` }]
    );
  });
}

/** Rewrites `nodes[2]` as `peers[1]` for a node that precedes it. */
function referToPeer(expression: string, node: number): string {
  return expression.replace(nodeReference, (whole, digits: string) => {
    const owner = Number(digits);
    return owner === node ? whole : `peers[${owner > node ? owner - 1 : owner}]`;
  });
}
