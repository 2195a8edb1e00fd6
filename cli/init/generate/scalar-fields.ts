import type { Field } from '../sources/protos.ts';

/** A scalar field of a protobuf message or of a nested message. */
export interface ScalarField {
  readonly path: readonly string[];
  readonly type: string;
  readonly isOptional: boolean;
}

const plain = /^(?:string|bytes|double|float|[su]?(?:int|fixed)(?:32|64))$/;

export function listScalarFields(
  fields: readonly Field[],
  outer: readonly string[] = [],
): readonly ScalarField[] {
  return fields.flatMap(({ name, type, isOptional, inside = [] }) => {
    const path = [...outer, name];
    // Bytes in a nested message would be parsed as base64.
    const isPlain = plain.test(type) && (type !== 'bytes' || outer.length === 0);
    return isPlain ? [{ path, type, isOptional }] : listScalarFields(inside, path);
  });
}

/** Finds the field that holds the key, or returns null if it is ambiguous. */
export function findKeyField(candidates: readonly ScalarField[]): ScalarField | null {
  const outer = candidates.filter(({ path }) => path.length === 1);
  return (
    outer.find((field) => /(?:key|id|name)$/i.test(getFieldName(field))) ??
    only(candidates.filter((field) => /^key$/i.test(getFieldName(field)))) ??
    only(candidates.filter((field) => /(?:key|id|name)$/i.test(getFieldName(field)))) ??
    (outer.length === candidates.length
      ? outer[0]
      : only(candidates.filter(({ type }) => type === 'string'))) ??
    null
  );
}

/** Finds the field that holds the value, or returns null if it is ambiguous. */
export function findValueField(candidates: readonly ScalarField[]): ScalarField | null {
  const outer = candidates.filter(({ path }) => path.length === 1);
  const isNamed = (field: ScalarField): boolean => /value$|val$/i.test(getFieldName(field));
  return (
    outer.find(isNamed) ??
    only(candidates.filter(isNamed)) ??
    (outer.length === candidates.length ? outer[0] : only(candidates)) ??
    null
  );
}

function only(candidates: readonly ScalarField[]): ScalarField | undefined {
  return candidates.length === 1 ? candidates[0] : undefined;
}

export function getFieldName({ path }: ScalarField): string {
  return path.at(-1) ?? '';
}
