/**
 * Resolves with the candidate (or an equally small one) if it fails in the same way, otherwise with
 * null. It may spend more effort on a candidate that saves more.
 */
export type Test<Candidate> = (candidate: Candidate, best: Candidate) => Promise<Candidate | null>;

/** The state of a search for a smaller failing candidate. */
export interface Search<Candidate> {
  best(): Candidate;
  /** The current limit on the number of chunks per list. Default: none. */
  readonly maxChunks?: number;
  /**
   * Makes the candidate the best if it still fails. Resolves with false once the budget is spent.
   */
  attempt(candidate: Candidate): Promise<boolean>;
}

/** One way to make candidates smaller. */
export interface Pass<Candidate> {
  /** What it makes smaller, in a word or two, for the progress line. */
  readonly name: string;
  run(search: Search<Candidate>): Promise<void>;
}

export interface SearchOptions<Candidate> {
  readonly passes: readonly Pass<Candidate>[];
  /**
   * The tests, from the quickest to the most thorough. Each starts when the earlier ones find
   * nothing smaller.
   */
  readonly tests: readonly Test<Candidate>[];
  /**
   * The values of `maxChunks`. All tests use one before the next, so that large cuts come first.
   */
  readonly grains?: readonly number[];
  /** Whether the budget is spent. Called before each attempt. */
  readonly isSpent: () => boolean;
  /** Called before each attempt. */
  readonly onAttempt?: (pass: string, best: Candidate) => void;
}

export interface Shrunk<Candidate> {
  readonly best: Candidate;
  /** True if no pass can shrink it; false if the budget ran out first. */
  readonly isMinimal: boolean;
}

/**
 * Minimizes a failing candidate by repeating the passes until none shrinks it or the budget is
 * spent. Returns the smallest failing candidate and whether the search finished.
 */
export async function shrink<Candidate>(
  first: Candidate,
  {
    passes,
    tests,
    grains = [Infinity],
    isSpent,
    onAttempt = () => undefined,
  }: SearchOptions<Candidate>,
): Promise<Shrunk<Candidate>> {
  let best = first;
  // Rejected candidates are cached, because the last round repeats much of the previous one.
  const trials = tests.map((test) => ({ test, rejected: new Set<string>() }));
  const rounds = grains.flatMap((maxChunks) => trials.map((each) => ({ ...each, maxChunks })));
  for (const { test, rejected, maxChunks } of rounds) {
    for (let before: Candidate | null = null; before !== best && !isSpent();) {
      before = best;
      for (const pass of passes) {
        await pass.run({
          best: () => best,
          maxChunks,
          async attempt(candidate) {
            if (isSpent()) return false;
            const text = JSON.stringify(candidate);
            if (rejected.has(text)) return false;
            onAttempt(pass.name, best);
            const failed = await test(candidate, best);
            if (failed !== null) best = failed;
            else if (text.length <= maxCachedLength) rejected.add(text);
            return failed !== null;
          },
        });
      }
    }
  }
  return { best, isMinimal: !isSpent() };
}

/** Larger candidates are not cached: few of them are tried twice. */
const maxCachedLength = 20_000;
