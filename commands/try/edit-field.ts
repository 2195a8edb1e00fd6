/* Sets a field in the source of a system file, and leaves its layout and comments as they are. */
import { type AnyNode, type ObjectExpression, type Property, parse } from 'acorn';
import { stripTypes } from '../../core/host/strip-types.ts';
import type { FieldChange } from './try-check.ts';

/** Returns the changed source, or null unless the field's object is a literal in the default export. */
export function editField(
  source: string,
  { field, within = [], value }: FieldChange,
): string | null {
  const object = within.reduce(
    (outer, name) => toObject(outer && findProperty(outer, name)?.value),
    findDefinition(source),
  );
  if (object === undefined) return null;
  const property = findProperty(object, field);
  if (property === undefined)
    return value === '' ? null : insert(source, object, `${field}: ${value}`);
  if (value === '') return remove(source, object, property);
  const code = property.shorthand ? `${field}: ${value}` : value;
  return source.slice(0, property.value.start) + code + source.slice(property.value.end);
}

/** Finds the argument in `export default defineSystem({ … })`, or in a constant that is exported so. */
function findDefinition(source: string): ObjectExpression | undefined {
  const { body } = parse(stripTypes(source), { ecmaVersion: 'latest', sourceType: 'module' });
  const exported = body.find((each) => each.type === 'ExportDefaultDeclaration')?.declaration;
  const value =
    exported?.type === 'Identifier'
      ? body
          .map((each) => (each.type === 'ExportNamedDeclaration' ? each.declaration : each))
          .flatMap((each) => (each?.type === 'VariableDeclaration' ? each.declarations : []))
          .find(({ id }) => id.type === 'Identifier' && id.name === exported.name)?.init
      : exported;
  return toObject(value?.type === 'CallExpression' ? value.arguments[0] : value);
}

function toObject(node: AnyNode | null | undefined): ObjectExpression | undefined {
  return node?.type === 'ObjectExpression' ? node : undefined;
}

/** A spread that follows a property may replace it. */
function findProperty({ properties }: ObjectExpression, name: string): Property | undefined {
  const last = properties.findLast(
    (each) => each.type === 'SpreadElement' || getName(each) === name,
  );
  return last?.type === 'Property' ? last : undefined;
}

function getName({ key, computed }: Property): unknown {
  if (key.type === 'Literal') return key.value;
  return key.type === 'Identifier' && !computed ? key.name : undefined;
}

/** Adds a last property, on a line of its own if the closing brace has one. */
function insert(source: string, object: ObjectExpression, code: string): string | null {
  const last = object.properties.at(-1);
  if (last === undefined) return null;
  const closingLine = findLineStart(source, object.end - 1);
  const hasComma = source.slice(last.end, object.end).trimStart().startsWith(',');
  if (closingLine <= last.end || !hasComma)
    return `${source.slice(0, last.end)}, ${code}${source.slice(last.end)}`;
  const line = source.slice(findLineStart(source, last.start));
  const indentation = line.slice(0, line.length - line.trimStart().length);
  const lineEnd = source.includes('\r\n') ? '\r\n' : '\n';
  return `${source.slice(0, closingLine)}${indentation}${code},${lineEnd}${source.slice(closingLine)}`;
}

/** Removes a property with its comma, and its line if nothing else is there. */
function remove(source: string, object: ObjectExpression, { start, end }: Property): string {
  const rest = source.slice(end, object.end);
  const after = rest.trimStart().startsWith(',') ? end + rest.indexOf(',') + 1 : end;
  const lineStart = findLineStart(source, start);
  const lineEnd = source.indexOf('\n', after) + 1;
  const isAlone =
    lineEnd > 0 && (source.slice(lineStart, start) + source.slice(after, lineEnd)).trim() === '';
  return isAlone
    ? source.slice(0, lineStart) + source.slice(lineEnd)
    : source.slice(0, start) + source.slice(source[after] === ' ' ? after + 1 : after);
}

function findLineStart(source: string, offset: number): number {
  return source.lastIndexOf('\n', offset) + 1;
}
