const maxItems = 4;

/** Joins the first items of a list, and counts the others. */
export function formatSome(items: readonly string[], separator: string): string {
  const rest = items.length > maxItems ? [`and ${items.length - maxItems} more`] : [];
  return [...items.slice(0, maxItems), ...rest].join(separator);
}
