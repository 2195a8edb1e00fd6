import { findNearest } from '../options/nearest.ts';
import { UsageError } from '../failure.ts';

/**
 * Returns the named entry, or throws an error that lists the valid names and suggests the nearest.
 */
export function lookUp<Part>(
  kind: string,
  parts: Readonly<Record<string, Part>>,
  name: string,
): Part {
  const part = Object.hasOwn(parts, name) ? parts[name] : undefined;
  if (part !== undefined) return part;
  const names = Object.keys(parts);
  const near = findNearest(name, names);
  const hint = near === undefined ? '' : `; did you mean "${near}"?`;
  throw new UsageError(`expected a ${kind} (${names.join(', ')}), got "${name}"${hint}`);
}
