/** Something that a program has just done, at which a fault can be injected. */
export interface NodeEvent {
  /** `send` and `receive` concern other nodes, `reply` a client, and `file` is a change of a name or a size. */
  readonly kind: 'send' | 'receive' | 'reply' | 'syncing' | 'synced' | 'file' | 'write' | 'start';
  /** Similar events have the same name, which tells the rare ones from the others. */
  readonly name: string;
  /** For a start, whether it is the node's first, or repeats an interrupted first one. */
  readonly isFirst?: boolean;
}

const verbs = {
  send: 'sent ',
  receive: 'received ',
  syncing: 'began to sync ',
  synced: 'synced ',
  reply: 'replied to a client with ',
  file: '',
  write: '',
  start: 'started',
} as const;

export function describeEvent({ kind, name }: NodeEvent, subject = 'it'): string {
  return `${subject} ${verbs[kind]}${name}`;
}

/** By the number of leading zeros. */
const sizeNames = Array.from({ length: 33 }, (_, zeros) => `under ${2 ** (32 - zeros)} bytes`);

export function nameSize(bytes: number): string {
  return sizeNames[Math.clz32(bytes)] ?? '';
}

/**
 * Creates a function that names a message by its size. A link that carries data after a silence usually
 * has an election or a catch-up on it.
 */
export function createMessageNamer(
  silenceMs: number,
): (link: number, bytes: number, nowNs: number) => string {
  const lastNs = new Map<number, number>();
  return (link, bytes, nowNs) => {
    const wasSilent = nowNs - (lastNs.get(link) ?? 0) > 1e6 * silenceMs;
    lastNs.set(link, nowNs);
    const size = nameSize(bytes);
    return wasSilent ? `${size} after a silence` : size;
  };
}
