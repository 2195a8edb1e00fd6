export function compileEagerly(
  dist: string,
  pattern: RegExp,
): { readonly name: string; readonly transform: (code: string, id: string) => string | null };
