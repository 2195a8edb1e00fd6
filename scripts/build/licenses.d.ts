export function licensesOf(files: readonly string[]): string;
