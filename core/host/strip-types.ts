import { stripTypeScriptTypes } from 'node:module';

/**
 * Replaces the types of TypeScript source with spaces, so that all code keeps its position. It
 * suppresses Node.js's experimental warning, which users cannot act on.
 */
export function stripTypes(text: string): string {
  const { emitWarning } = process as { readonly emitWarning: unknown };
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(text);
  } finally {
    Object.assign(process, { emitWarning });
  }
}
