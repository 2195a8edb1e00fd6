// Keeps addresses and paths out of generated requests. No list of names is complete, so the guarantee is
// the isolation of the nodes. These rules also protect the files that a node can reach.

const outwardWords = new Set([
  ...['url', 'uri', 'href', 'host', 'hostname', 'domain', 'addr', 'address', 'ip', 'endpoint'],
  ...['webhook', 'callback', 'proxy', 'socket', 'dsn', 'location'],
  ...['path', 'file', 'filename', 'filepath', 'dir', 'directory', 'folder'],
  ...['script', 'command', 'cmd', 'args', 'exec'],
]);

/** Splits a name in any case into lowercase words without a plural ending. */
export function splitWords(name: string): string[] {
  const words = name.match(/[A-Z]{2,}s(?![a-z])|[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [];
  return words.map((word) =>
    word.toLowerCase().replace(/(?<=ss|x)es$|(?<=[^s]{2}|\w{2}[^s])s$/, ''),
  );
}

const outwardStems = new Set([...outwardWords].flatMap(splitWords));

/** Whether the name or the format of a field says that it holds an address, a path or a command. */
export function isOutwardField(name: string, format = ''): boolean {
  return (
    /^(?:[ui]r[il]|(?:idn-)?(?:hostname|email)|ip|path|file)/.test(format) ||
    splitWords(name).some((word) => outwardStems.has(word))
  );
}

/** Whether a text could be an address or a path: it has a slash, a port, or the dots of a host or file. */
export function looksOutward(text: string): boolean {
  return /[/\\]|^\.|^localhost$|^[\w.-]+:\d+$|::|[a-z]\.[a-z]|\d\.\d+\.\d+\.\d/i.test(text);
}
