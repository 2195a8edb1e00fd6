/** Whether `path` is `directory` or lies below it. Both are absolute and normalized. */
export function containsPath(directory: string, path: string): boolean {
  return path === directory || path.startsWith(directory === '/' ? '/' : `${directory}/`);
}
