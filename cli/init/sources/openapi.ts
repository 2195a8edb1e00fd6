import { parse } from 'yaml';
import type { Json } from '../../../core/json.ts';
import type { HttpExample } from './curl.ts';
import type { SourceFile } from './project.ts';

/** The members that dtest reads of any object in an OpenAPI 3 or Swagger 2 description. */
interface Part {
  readonly $ref?: string;
  readonly name?: string;
  readonly in?: string;
  readonly required?: unknown;
  readonly type?: string;
  readonly schema?: Part;
  readonly properties?: Readonly<Record<string, Part>>;
  readonly content?: Readonly<Record<string, Part>>;
  readonly parameters?: readonly Part[];
  readonly requestBody?: Part;
  readonly responses?: Readonly<Record<string, Part>>;
}

interface Description {
  readonly basePath?: string;
  readonly servers?: readonly { readonly url?: string }[];
  readonly paths?: Readonly<Record<string, Part & Readonly<Record<string, Part>>>>;
}

const methods = ['get', 'put', 'post', 'patch', 'delete'];
/** Schemas may be recursive. */
const maxDepth = 4;

/** What surrounds the path in `https://example.com/v1/`. */
const aroundBasePath = /^\w+:\/\/[^/]*|\/$/g;

/** Builds an example of each operation of an OpenAPI description. Throws if the file is malformed. */
export function listOpenApiExamples({ path: file, text }: SourceFile): readonly HttpExample[] {
  const description = (parse(text) ?? {}) as Description;
  const base = description.basePath ?? description.servers?.[0]?.url ?? '';
  const prefix = base.replaceAll(aroundBasePath, '');
  return Object.entries(description.paths ?? {}).flatMap(([path, item]) =>
    methods.flatMap((method): HttpExample[] => {
      const operation = item[method];
      if (operation === undefined) return [];
      const parameters = [...(item.parameters ?? []), ...(operation.parameters ?? [])].map((each) =>
        resolveReference(each, description),
      );
      const query = parameters
        .filter((each) => each.in === 'query' && each.required === true)
        .map(({ name = '' }) => `${name}={${name}}`)
        .join('&');
      const input = operation.requestBody ?? parameters.find((each) => each.in === 'body');
      const body = createSample(input, description);
      return [
        {
          method: method.toUpperCase(),
          target: `${prefix}${path}${query === '' ? '' : `?${query}`}`,
          body: typeof body === 'string' || body === undefined ? body : JSON.stringify(body),
          headers: {},
          port: undefined,
          response: createSample(operation.responses?.['200'], description),
          from: `${file} (${method.toUpperCase()} ${path})`,
        },
      ];
    }),
  );
}

function resolveReference(part: Part, description: Description): Part {
  if (part.$ref === undefined) return part;
  let target: unknown = description;
  for (const name of part.$ref.split('/').slice(1)) {
    target = (target as Readonly<Record<string, unknown>> | undefined)?.[name];
  }
  return target ?? {};
}

/** Creates a value of a body or a schema. A string field has its own name as its value. */
function createSample(
  given: Part | undefined,
  description: Description,
  path: readonly string[] = [],
): Json | undefined {
  if (given === undefined || path.length > maxDepth) return undefined;
  const part = resolveReference(given, description);
  const media = part.content?.['application/json'] ?? Object.values(part.content ?? {})[0];
  const schema = resolveReference(media?.schema ?? part.schema ?? part, description);
  if (schema.properties !== undefined) {
    const fields = Object.entries(schema.properties).map(
      ([name, field]) => [name, createSample(field, description, [...path, name]) ?? null] as const,
    );
    return Object.fromEntries(fields);
  }
  if (schema.type === 'string') return `{${path.at(-1) ?? 'value'}}`;
  if (schema.type === 'boolean') return false;
  return schema.type === undefined && path.length === 0 ? undefined : 1;
}
