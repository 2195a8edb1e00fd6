export function verifyImageContents(dist: string, entryPoints: readonly string[]): void;
