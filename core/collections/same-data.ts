/** Whether two values of plain data, without cycles or class instances, are deeply equal. */
export function sameData(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object') return false;
  if (one === null || other === null || Array.isArray(one) !== Array.isArray(other)) return false;
  if (Array.isArray(one)) return sameElements(one, other as readonly unknown[]);
  // `for…in` allocates nothing, and simulated runs compare a great many commands.
  let fields = 0;
  for (const name in one) {
    fields++;
    if (!Object.hasOwn(other, name) || !sameData(fieldOf(one, name), fieldOf(other, name))) {
      return false;
    }
  }
  for (const _ in other) fields--;
  return fields === 0;
}

function sameElements(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((each, index) => sameData(each, other[index]));
}

function fieldOf(value: object, name: string): unknown {
  return (value as Readonly<Record<string, unknown>>)[name];
}
