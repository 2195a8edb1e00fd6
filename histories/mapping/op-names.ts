/** The standard operation names and their aliases. Letter case and punctuation are ignored. */
const aliases: Readonly<Record<string, readonly string[]>> = {
  read: ['r', 'load'],
  write: ['w', 'store'],
  cas: ['compare-and-set', 'compare-and-swap', 'compare-exchange', 'test-and-set'],
  get: [],
  put: ['set'],
  append: [],
  delete: ['del'],
  add: [],
  increment: ['incr', 'inc'],
  broadcast: [],
  remove: [],
  contains: ['has', 'is-member'],
  enqueue: ['enq', 'offer'],
  dequeue: ['deq'],
  drain: [],
  push: [],
  pop: [],
  acquire: ['lock', 'try-lock', 'try-acquire'],
  release: ['unlock'],
  transfer: [],
  generate: [],
  txn: ['transaction', 'tx'],
};

const plain = (name: string): string => name.toLowerCase().replaceAll(/[^a-z\d]/g, '');

const byWord: ReadonlyMap<string, string> = new Map(
  Object.entries(aliases).flatMap(([name, words]) =>
    [name, ...words].map((word) => [plain(word), name]),
  ),
);

/** Returns the standard name of an operation, or null if the word is not known. */
export function findStandardOpName(word: string): string | null {
  return byWord.get(plain(word)) ?? null;
}

/** Gives operations the names that the checkers know. */
export interface OpNames {
  of(name: string): string;
  /** Whether `of` was called with this name. */
  isUsed(name: string): boolean;
  /** Describes the aliases that were applied automatically; null if there were none. */
  guesses(): string | null;
}

export interface OpNaming {
  /** The user's `--rename` pairs. */
  readonly rename?: Readonly<Record<string, string>> | undefined;
  /** Names that are not translated, because a custom model defines them. */
  readonly own?: readonly string[] | undefined;
}

/**
 * Creates a translator from operation aliases to standard names, which records its guesses: `Put`
 * becomes `put`, and `lock` becomes `acquire`. Equal names share one string.
 */
export function createOpNames({ rename = {}, own = [] }: OpNaming): OpNames {
  const names = new Map<string, string>();
  const guesses = new Map<string, string>();
  const nameFor = (name: string): string => {
    if (Object.hasOwn(rename, name)) return rename[name] ?? name;
    if (own.includes(name) || Object.hasOwn(aliases, name)) return name;
    const known = byWord.get(plain(name));
    if (known === undefined) return name;
    guesses.set(name, known);
    return known;
  };
  return {
    of(name) {
      let known = names.get(name);
      if (known === undefined) names.set(name, (known = nameFor(name)));
      return known;
    },
    isUsed: (name) => names.has(name),
    guesses() {
      if (guesses.size === 0) return null;
      const pairs = [...guesses].map(([name, known]) => `${name}=${known}`);
      return `guessed operations (change with --rename): ${pairs.join(', ')}`;
    },
  };
}
