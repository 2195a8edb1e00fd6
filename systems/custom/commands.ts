/** Converts a command to argv. A string is split at unquoted spaces, as in a shell. */
export function parseCommand(command: string | readonly string[]): readonly string[] {
  if (typeof command !== 'string') return command.map(String);
  const words = command.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? [];
  return words.map((word) =>
    word.replaceAll(
      /"([^"]*)"|'([^']*)'/g,
      (_, double?: string, single?: string) => double ?? single ?? '',
    ),
  );
}
