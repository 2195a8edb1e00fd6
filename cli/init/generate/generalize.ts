/* Turns the values that a setting has in the start commands into one expression of the node. */
import { basename, extname } from 'node:path';
import {
  type Endpoint,
  type Setting,
  isConfigPath,
  isPeerName,
  parseEndpoint,
  toPhrase,
} from '../sources/settings.ts';
import { type Template, formatString, formatValue, quote } from './code.ts';
import {
  type Column,
  type Layout,
  type PortRole,
  endpointPattern,
  findOwner,
  findRole,
  listEndpoints,
  splitList,
} from './layout.ts';

/** The value of a setting for any node. */
export interface GeneralValue {
  /** The value, or each item of a list. Null for a switch. */
  readonly template: Template | null;
  /** Set if the template is repeated for each `peer` of an array. */
  readonly list?: {
    readonly array: 'peers' | 'nodes';
    readonly separator: string;
    readonly size: number;
    /** `{}` or `[]` around a JSON list, or empty. */
    readonly brackets: string;
  };
  /** Set if only some nodes have the setting. */
  readonly condition?: string | undefined;
  /** What the value stands for. Absent if it is copied. */
  readonly meaning?: string;
  /** Whether the meaning follows only from the name of the setting. */
  readonly isGuess?: boolean;
  /** What the user must check or change. */
  readonly problem?: string;
}

/** `node12` */
const numberedName = /^(.*?)(\d+)$/;
/** A setting that names the node which the others join: `--seed` */
const seedName = /join|seed|leader|primary|master|bootstrap/i;
/** A name and the rest of an item of a JSON object: `"n2": "localhost:7002"` */
const quotedMember = /^"([\w-]+)("\s*:.*)$/;
/** A name and the rest of an item of a list: `n2=localhost:7002` */
const namedMember = /^([\w-]+)((?:[=@,|/]|:(?=[\w.-]*[a-z][\w.-]*:\d|[\d.]{7,}:\d|\w+:\/\/)).*)$/;
/** `127.0.0.2` */
const localHost = /^(?:localhost|127\.0\.0\.\d+|0\.0\.0\.0)$/;
/** `listen addr` */
const ownHostPhrase = /^(?:(?:http|node|server|raft|listen|bind) )?(?:host|ip|bind|addr|address)$/;
/** `${PORT}` */
const portVariable = /\$\{?PORT\b\}?/;
/** A setting whose path holds no data: `cert dir` */
const notDataPhrase = /conf|cert|key|static|web|level/;
/** An address, a number, a switch or a configuration file: `node.yaml` */
const notDataValue = /:|^\d+$|^(?:true|false)$|\.(?:ya?ml|toml|conf|ini)$/;
/** `wal path` */
const dataPhrase =
  /dir$|directory$|data$|(?:data|db|wal|log|state|storage|store|snapshot) ?(?:path|file)$/;
/** A setting that names data if its value differs between nodes: `store` */
const possibleDataPhrase = /storage|store|db|wal|path/;
/** `$HOME/data` */
const unexpandedValue = /\$[{\w]|^<.*>$|^~/;
/** `db:5432` */
const addressWithPort = /:\d{4}/;

/** Generalizes one setting of the start commands. */
export function generalize(column: Column, layout: Layout): GeneralValue {
  const isGuess = column.cells.length === 1;
  const cell = column.cells.findLast((each) => each !== undefined);
  const value = cell?.values.join(' ') ?? '';
  const role = layout.ownPorts.get(column);
  const endpoint = parseEndpoint(value);
  if (role !== undefined && endpoint !== null) {
    const template = formatEndpoint(endpoint, role, layout, '');
    return { template, meaning: "the node's own port", isGuess };
  }
  if (column === layout.ids) {
    return { template: formatId(listIds(column), ''), meaning: "the node's name", isGuess };
  }
  return (
    (cell === undefined ? null : generalizePeers(column, cell, layout)) ??
    generalizeResource(column, value, layout) ??
    copyValues(column)
  );
}

/** Formats an endpoint of a node. `owner` is empty for the starting node, or else a prefix such as `peer.`. */
export function formatEndpoint(
  { scheme, host }: Endpoint,
  role: PortRole,
  { roles }: Layout,
  owner: string,
): Template {
  const port = { expression: role === roles[0] ? `${owner}port` : `${owner}ports.${role.name}` };
  if (host === undefined) return [port];
  if (owner !== '' && role === roles[0] && ['', 'http://'].includes(scheme)) {
    return [{ expression: `${owner}${scheme === '' ? 'address' : 'url'}` }];
  }
  return [scheme, { expression: `${owner}host` }, ':', port];
}

/** Continues a sequence such as `node1`, `node2`. Other names are kept, or else replaced by dtest's. */
export function formatId(ids: readonly string[], owner: string): Template {
  const [, prefix = '', digits] = numberedName.exec(ids[0] ?? '') ?? [];
  const isSequence = [...new Set(ids)].every(
    (id, at) => at === 0 || id === `${prefix}${Number(digits) + at}`,
  );
  // The commands may start at the second node.
  const first = ids.length === 1 || digits === '2' ? Math.min(Number(digits), 1) : Number(digits);
  if (digits !== undefined && isSequence) {
    const number = { expression: first === 0 ? `${owner}index` : `${owner}index + ${first}` };
    return prefix === '' ? [number] : [prefix, number];
  }
  if (ids.length === 1) return [{ expression: `${owner}id` }];
  return [{ expression: `[${ids.map(quote).join(', ')}][${owner}index] ?? ${owner}id` }];
}

/** Generalizes a list of nodes, or the address of the node that the others join. */
function generalizePeers(column: Column, cell: Setting, layout: Layout): GeneralValue | null {
  const { items, separator } = splitList(cell);
  const [item] = items;
  const [endpoint] = listEndpoints(item ?? '');
  if (item === undefined || endpoint === undefined) return null;
  if (endpoint.host === undefined && !isPeerName(column.name)) return null;
  const role = findRole(layout.roles, endpoint);
  if (role === undefined) return null;
  const condition = findCondition(column);
  const isGuess = column.cells.length === 1;
  const isSeed = column.cells.length > 2 || seedName.test(column.name);
  if (items.length === 1 && isSeed && findOwner(role, endpoint) <= 0) {
    const template = formatItem(item, listIds(layout.ids), layout, 'nodes[0]?.');
    const isStatedByFirst = column.cells[0]?.values.join() === cell.values.join() && !isGuess;
    return {
      template,
      condition: isStatedByFirst ? undefined : 'index > 0',
      meaning: 'the first node',
      isGuess: isGuess || findOwner(role, endpoint) < 0,
    };
  }
  const position = column.cells.lastIndexOf(cell);
  const text = cell.values.join(' ');
  const includesSelf = items.some((each) =>
    listEndpoints(each).some((one) => findOwner(role, one) === position),
  );
  const isComplete = includesSelf && column.cells.length > 1;
  const ids = isComplete ? items.map((each) => splitItem(each).id ?? '') : listIds(layout.ids);
  const templates = items.map((each) => formatItem(each, ids, layout, 'peer.'));
  // If the items differ in anything but names and addresses, the list is not understood.
  if (new Set(templates.map(formatString)).size > 1) return null;
  return {
    template: templates[0] ?? [],
    list: {
      array: includesSelf ? 'nodes' : 'peers',
      separator,
      brackets: ['[', '{'].includes(text.charAt(0)) ? `${text.slice(0, 1)}${text.slice(-1)}` : '',
      size: items.length + (includesSelf ? 0 : 1),
    },
    condition,
    meaning: includesSelf ? 'all nodes' : 'the other nodes',
    isGuess,
  };
}

/** Lists the name of each node, or none if no setting gives it. */
export function listIds(column: Column | undefined): readonly string[] {
  return column?.cells.map((cell) => cell?.values.join() ?? '') ?? [];
}

/** Separates the name in `node2=localhost:7002` or `2:localhost:7002` from the rest. */
function splitItem(item: string): { readonly id?: string; readonly text: string } {
  const quoted = quotedMember.exec(item);
  const plain = namedMember.exec(item);
  const [, id, text = ''] = quoted ?? plain ?? [];
  return id === undefined || parseEndpoint(id) !== null ? { text: item } : { id, text };
}

/** Generalizes an item of a list. `ids` are the names of the nodes, if they are known. */
function formatItem(item: string, ids: readonly string[], layout: Layout, owner: string): Template {
  const { id, text } = splitItem(item);
  const template =
    id === undefined
      ? []
      : [item.slice(0, item.indexOf(id)), ...formatId(ids.length > 0 ? ids : [id], owner)];
  let end = 0;
  for (const { 0: match, index } of text.matchAll(endpointPattern)) {
    const endpoint = parseEndpoint(match);
    const role = endpoint === null ? undefined : findRole(layout.roles, endpoint);
    if (endpoint === null || role === undefined) continue;
    template.push(text.slice(end, index), ...formatEndpoint(endpoint, role, layout, owner));
    end = index + match.length;
  }
  return [...template, text.slice(end)].filter((part) => part !== '');
}

/** Generalizes the host, the data directory and `$PORT`. */
function generalizeResource(
  { name, cells }: Column,
  value: string,
  { columns }: Layout,
): GeneralValue | null {
  const phrase = toPhrase(name);
  if (localHost.test(value) && ownHostPhrase.test(phrase)) {
    return { template: [{ expression: 'host' }], meaning: "the node's own host", isGuess: true };
  }
  const [before = '', after] = value.split(portVariable);
  if (after !== undefined) {
    return { template: [before, { expression: 'port' }, after], meaning: "the node's own port" };
  }
  const holdsData = (each: Pick<Column, 'name' | 'cells'>): boolean =>
    isDataPath(
      each.name,
      each.cells.flatMap((cell) => cell?.values ?? []),
    );
  if (!holdsData({ name, cells })) return null;
  const isFirst = columns.find(holdsData)?.name === name;
  const file = extname(value) === '' ? phrase.replaceAll(' ', '-') : basename(value);
  const suffix = isFirst && extname(value) === '' ? [] : [`/${file}`];
  return {
    template: [{ expression: 'dataDir' }, ...suffix],
    meaning: "the node's data",
    isGuess: cells.length === 1,
  };
}

/** Whether a setting with these values, one for each node, says where a node keeps its data. */
export function isDataPath(name: string, values: readonly string[]): boolean {
  const phrase = toPhrase(name);
  if (values.length === 0 || notDataPhrase.test(phrase)) return false;
  if (values.some((value) => notDataValue.test(value))) return false;
  if (dataPhrase.test(phrase)) return true;
  const isDistinct = values.length > 1 && new Set(values).size === values.length;
  return (
    isDistinct &&
    (possibleDataPhrase.test(phrase) ||
      values.every((value) => value.includes('/') && extname(value) !== '.json'))
  );
}

/** Returns the condition under which a node has a setting, or undefined if all have it. */
function findCondition({ cells }: Column): string | undefined {
  const indexes = cells.flatMap((cell, at) => (cell === undefined ? [] : [at]));
  if (indexes.length === cells.length) return undefined;
  if (indexes.length === 1) return `index === ${indexes.join()}`;
  if (indexes.length === cells.length - 1 && cells[0] === undefined) return 'index > 0';
  return `[${indexes.join(', ')}].includes(index)`;
}

function copyValues(column: Column): GeneralValue {
  const condition = findCondition(column);
  const values = column.cells.map((cell) => cell?.values.join(' ') ?? '');
  const stated = column.cells.flatMap((cell) => cell?.values.join(' ') ?? []);
  const [first = '', second = ''] = stated;
  if (column.cells.every((cell) => (cell?.values.length ?? 0) === 0))
    return { template: null, condition };
  const problem = describeProblem(stated);
  const common = problem === null ? { condition } : { condition, problem };
  if (new Set(stated).size === 1) return { ...common, template: [first] };
  const isFirstSpecial = condition === undefined && new Set(stated.slice(1)).size === 1;
  const expression = isFirstSpecial
    ? `index === 0 ? ${quote(first)} : ${quote(second)}`
    : `[${values.map(quote).join(', ')}][index]`;
  return { ...common, template: [{ expression }] };
}

function describeProblem(values: readonly string[]): string | null {
  if (values.some((value) => unexpandedValue.test(value))) {
    return 'no shell expands this value; replace it';
  }
  if (values.some((value) => addressWithPort.test(value))) {
    return 'this address is fixed; if it belongs to a node, build it from `host`, `port` or `peers`';
  }
  if (values.some(isConfigPath)) {
    return 'if this file contains addresses or data paths, generate it with `files`';
  }
  return null;
}

/** Formats a value as one template, with the items of a list joined. */
export function joinList({ template, list }: GeneralValue): Template {
  if (list === undefined) return template ?? [];
  const item = formatValue(template ?? []);
  const expression = `${list.array}.map((peer) => ${item}).join(${quote(list.separator)})`;
  return list.brackets === ''
    ? [{ expression }]
    : [list.brackets.slice(0, 1), { expression }, list.brackets.slice(1)];
}

/** Formats a setting as the elements of a command array. */
export function formatArguments({ name, style, cells }: Column, value: GeneralValue): string {
  const { template, list, condition } = value;
  const option = style === 'positional' ? [] : [quote(name)];
  const words = cells.findLast((cell) => cell !== undefined)?.values ?? [];
  const item = formatString(template ?? []);
  let elements: readonly string[];
  if (template === null) elements = option;
  else if (list !== undefined && style === 'repeated')
    elements = [`...${list.array}.flatMap((peer) => [${quote(name)}, ${item}])`];
  else if (list !== undefined && words.length > 1)
    elements = [...option, `...${list.array}.map((peer) => ${item})`];
  else if (words.length > 1) elements = words.flatMap((word) => [...option, quote(word)]);
  else if (style === 'joined') elements = [formatString([`${name}=`, ...joinList(value)])];
  else elements = [...option, formatString(joinList(value))];
  const code = elements.join(', ');
  return condition === undefined ? code : `...(${condition} ? [${code}] : [])`;
}
