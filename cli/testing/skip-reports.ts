/**
 * Leaves out the reports of runs until disposal, since drawing takes most of a command's time.
 * Node.js itself must load this file, to get the same modules as `inProcess`.
 * @public
 */
export async function skipReports(): Promise<Disposable> {
  const { reporters } = await import('../../reports/index.ts');
  const all = { ...reporters };
  for (const name of Object.keys(all)) Reflect.deleteProperty(reporters, name);
  return { [Symbol.dispose]: () => void Object.assign(reporters, all) };
}
