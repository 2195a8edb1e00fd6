// Describes the commands of Redis and Valkey by what the server says about them.
import type {
  ApiConnection,
  ApiDescription,
  ApiOperation,
  ApiRequest,
  Field,
  Shape,
} from '../../../core/api/description.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { toList, toText } from './http-operation.ts';

/** Commands of these categories can reach other machines and files, or run code. */
const unsafeCategories = ['@admin', '@dangerous', '@scripting'];

export async function describeCommands(connection: ApiConnection): Promise<ApiDescription> {
  const ask = async (operation: string): Promise<Json> => {
    const { status, body } = await connection.send({ operation, args: null });
    if (status === 200) return body;
    throw new Error(
      `expected a server that answers ${operation}, as Redis 7 and Valkey do without a password, got: ${toText(body)}`,
    );
  };
  const docs = listDocs(await ask('COMMAND DOCS'));
  const infos = toList(await ask('COMMAND')).flatMap((info) => [info, ...toList(toList(info)[9])]);
  const operations: ApiOperation[] = [];
  const omitted: { name: string; reason: string }[] = [];
  for (const [id, , flags, , , , categories, tips] of infos.map(toList)) {
    const doc = docs.get(toText(id));
    const isRead = toList(flags).includes('readonly');
    // The other commands concern a connection or the server, and no data.
    if (doc === undefined || doc.group === 'server') continue;
    if (!(isRead || toList(flags).includes('write')) || toList(doc.doc_flags).includes('syscmd'))
      continue;
    const name = toText(id).toUpperCase().replace('|', ' ');
    const args = toList(doc.arguments).filter(isObject);
    if (toList(categories).some((each) => unsafeCategories.includes(toText(each))))
      omitted.push({ name, reason: 'Redis marks it as dangerous' });
    else if (isRead && toList(tips).includes('nondeterministic_output'))
      omitted.push({ name, reason: 'Redis marks its output as nondeterministic' });
    else {
      const group = toText(doc.group);
      const shape = toRecord(args);
      operations.push({ name, group, isGeneric: group === 'generic', path: [], isRead, shape });
    }
  }
  // The server lists them in the order of a hash table.
  const byName = (one: { name: string }, other: { name: string }): number =>
    one.name < other.name ? -1 : 1;
  return { operations: operations.sort(byName), omitted: omitted.sort(byName) };
}

function listDocs(docs: Json | undefined): Map<string, JsonObject> {
  const entries = Object.entries(isObject(docs) ? docs : {});
  return new Map(
    entries.flatMap(([name, doc]) =>
      isObject(doc) ? [[name, doc], ...listDocs(doc.subcommands)] : [],
    ),
  );
}

function hasFlag({ flags }: JsonObject, flag: string): boolean {
  return toList(flags).includes(flag);
}

/** The names of the fields end in their positions, since two arguments may have one name. */
function toRecord(given: readonly JsonObject[]): Shape {
  // A request that blocks would stop the only client.
  const args = given.filter((each) => each.token !== 'BLOCK');
  const nameAt = (at: number): string => `${toText(args[at]?.name)}#${at}`;
  const fields = args.map((arg, at): Field => {
    const next = args[at + 1] ?? {};
    const isLength =
      toText(arg.name).startsWith('num') && arg.token === undefined && hasFlag(next, 'multiple');
    return {
      name: nameAt(at),
      shape: toShape(arg),
      presence: hasFlag(arg, 'optional') ? 'optional' : 'required',
      lengthOf: isLength ? nameAt(at + 1) : undefined,
    };
  });
  return { kind: 'record', fields };
}

function toShape(arg: JsonObject): Shape {
  const { name, token, type } = arg;
  if (type === 'pure-token') return { kind: 'constant', values: [token ?? ''] };
  const withToken = (shape: Shape): Shape => {
    if (token === undefined) return shape;
    const fields: Field[] = [
      { name: 'token#', presence: 'required', shape: { kind: 'constant', values: [token] } },
      { name: toText(name), presence: 'required', shape },
    ];
    return { kind: 'record', fields };
  };
  const repeat = (item: Shape): Shape => ({ kind: 'list', item, minItems: 1 });
  const value = toValue(arg);
  if (hasFlag(arg, 'multiple_token')) return repeat(withToken(value));
  return withToken(hasFlag(arg, 'multiple') ? repeat(value) : value);
}

function toValue({ name, type, arguments: parts }: JsonObject): Shape {
  const args = toList(parts).filter(isObject);
  if (type === 'oneof') return { kind: 'choice', options: args.map(toShape) };
  if (type === 'block') return toRecord(args);
  if (type === 'key') return { kind: 'constant', values: ['k', 'k', 'k', 'k', 'l'] };
  // The year 2100 in seconds and in milliseconds, and a time that has passed.
  if (type === 'unix-time')
    return { kind: 'constant', values: [4_102_444_800, 4_102_444_800_000, 1] };
  if (name === 'timeout') return { kind: 'constant', values: [0.002] };
  if (type === 'integer') return { kind: 'leaf', type };
  return { kind: 'leaf', type: type === 'double' ? 'number' : 'word' };
}

/** Returns a command with its arguments. */
export function listWords({ operation, args }: ApiRequest): string[] {
  const flatten = (value: Json | undefined): string[] => {
    if (value === null || value === undefined) return [];
    if (typeof value !== 'object') return [String(value)];
    return (Object.values(value) as readonly Json[]).flatMap(flatten);
  };
  return [...operation.split(' '), ...flatten(args)];
}
