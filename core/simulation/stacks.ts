export interface StackFrame {
  readonly name: string;
  /** The file and the line, or else the binary. */
  readonly location: string;
  /** `own` is the user's code, and `runtime` that of the language and its standard library. */
  readonly origin: 'own' | 'library' | 'runtime';
}

/** Where a thread or a goroutine is. */
export interface ThreadStack {
  readonly id: string;
  /** What it waits for, such as `select`, `sync.Mutex.Lock` or `epoll_wait`. */
  readonly state: string;
  readonly waitsForLock: boolean;
  /** The thread that has taken that lock, which may have ended since. Absent if it is unknown. */
  readonly lockHolder?: { readonly id: string; readonly takenAt?: string } | undefined;
  /** The innermost call comes first. */
  readonly frames: readonly StackFrame[];
}

/** The first line of a goroutine's stack. Its labels may follow. */
export const goHeader = /^goroutine (\d+) [^[]*\[([^\],]+)/;
const goLocation = /^\s+(.+?:\d+)(?: |$)/;

/** Reads the stack traces of Go, in which each call is followed by an indented line with its location. */
export function parseGoStacks(
  lines: readonly string[],
  classify: (name: string, location: string) => StackFrame['origin'],
): ThreadStack[] {
  return lines.flatMap((line, start) => {
    const [, id, state] = goHeader.exec(line) ?? [];
    if (id === undefined || state === undefined) return [];
    const frames: StackFrame[] = [];
    for (let at = start + 1; ; at += 2) {
      const [, location] = goLocation.exec(lines[at + 1] ?? '') ?? [];
      const name = (lines[at] ?? '').replace(/\([^()]*\)$/, '');
      if (location === undefined || name.startsWith('created by ')) break;
      frames.push({ name: name.replace(/^.*\//, ''), location, origin: classify(name, location) });
    }
    return { id, state, waitsForLock: state.includes('Mutex.'), frames };
  });
}

/** Returns the frames outside the runtime, or all if there are none. */
export function listProgramFrames({ frames }: ThreadStack): readonly StackFrame[] {
  const ofProgram = frames.filter(({ origin }) => origin !== 'runtime');
  return ofProgram.length > 0 ? ofProgram : frames;
}

/** Threads with equal stacks. */
export interface StackGroup {
  readonly stack: ThreadStack;
  readonly count: number;
  /** The state and the calls on one line, with the user's own file and line first. */
  readonly description: string;
}

const maxCallers = 4;

/** Groups equal stacks. Those in the user's own code come first, and those in the runtime last. */
export function groupStacks(stacks: readonly ThreadStack[]): StackGroup[] {
  const rank = ({ stack: { frames } }: StackGroup): number =>
    Math.min(2, ...frames.map(({ origin }) => ['own', 'library', 'runtime'].indexOf(origin)));
  return [...Map.groupBy(stacks, describeStack)]
    .map(([description, same]) => ({
      description,
      stack: same[0] as ThreadStack,
      count: same.length,
    }))
    .sort((one, other) => rank(one) - rank(other));
}

function describeStack(stack: ThreadStack): string {
  const frames = listProgramFrames(stack);
  const ownAt = Math.max(
    0,
    frames.findIndex(({ origin }) => origin === 'own'),
  );
  const places = frames.map(({ name, location }) => `${location} (${name})`);
  const [place = 'an unknown place', ...callers] = places.slice(ownAt, ownAt + 1 + maxCallers);
  return [
    `${place} waits in ${stack.state}`,
    ownAt > 0 ? ` at ${String(places[0])}` : '',
    callers.length > 0 ? `, called from ${callers.join(' ← ')}` : '',
  ].join('');
}
