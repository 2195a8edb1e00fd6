// A case is a subject and the circumstances under which dtest meets it. It is plain data.
import * as fc from 'fast-check';
import { type BugName, bugs, listBugs } from './bugs.ts';
import { type Kind, type TraitName, kinds, listTraits, traits } from './traits.ts';

/** A small system whose truth is known. */
export interface Subject {
  readonly kind: Kind;
  readonly traits: readonly TraitName[];
  readonly bug?: BugName | undefined;
}

export interface Circumstances {
  /** Whether the nodes, the network and the faults take several times as long. */
  readonly isMachineSlow?: boolean;
  /** When the command gets SIGTERM. */
  readonly signalAtMs?: number | undefined;
  /** The `--time-limit` of a campaign. */
  readonly timeLimitMs?: number | undefined;
  /**
   * The bug file in the project of a campaign. With `known`, the subject also has the data race of that
   * file. A `fixed` file is about the subject's own bug, which is then back, or else about a race that is gone.
   */
  readonly bugFile?: 'known' | 'fixed' | undefined;
}

export interface Case extends Subject, Circumstances {
  /** The seed of the run, or the first seed of the campaign. */
  readonly seed: number;
  readonly command: 'run' | 'campaign';
  /** Whether the bug shows only in the last seed of the campaign. */
  readonly isBugRare?: boolean;
}

const maxTraits = 4;

/** Draws a value for one case in `odds`, and otherwise undefined. */
function sometimes<Value>(
  odds: number,
  value: fc.Arbitrary<Value>,
): fc.Arbitrary<Value | undefined> {
  return fc.oneof(
    { weight: 1, arbitrary: value },
    { weight: odds - 1, arbitrary: fc.constant(undefined) },
  );
}

function createSubjectArbitrary(kind: Kind): fc.Arbitrary<Subject> {
  return fc
    .record({
      drawn: fc.shuffledSubarray(listTraits(kind), { maxLength: maxTraits }),
      bug: fc.option(fc.constantFrom(...listBugs(kind)), { freq: 3, nil: undefined }),
    })
    .map(({ drawn, bug }) => ({ kind, traits: reconcileTraits(drawn, bug), bug }));
}

/** Keeps the first trait of each group, and adapts the traits to the bug. */
function reconcileTraits(drawn: readonly TraitName[], bug: BugName | undefined): TraitName[] {
  const { needs, excludes } = bug === undefined ? {} : bugs[bug];
  const wanted = [needs ?? [], drawn].flat().filter((name) => name !== excludes);
  const groups = Map.groupBy(wanted, (name) => traits[name].group ?? name);
  return [...groups.values()].flatMap((group) => group.slice(0, 1)).sort();
}

function createCaseArbitrary(seed: number): fc.Arbitrary<Case> {
  const drawSeconds = (min: number, max: number): fc.Arbitrary<number> =>
    fc.integer({ min, max }).map((seconds) => 1000 * seconds);
  return fc
    .record({
      // Services have the most traits and bugs.
      subject: fc.constantFrom(...kinds, 'service').chain(createSubjectArbitrary),
      isMachineSlow: sometimes(6, fc.constant(true)),
      signalAtMs: sometimes(12, drawSeconds(1, 45)),
      campaign: sometimes(
        6,
        fc.record({
          timeLimitMs: sometimes(3, drawSeconds(20, 90)),
          bugFile: sometimes(3, fc.constantFrom('known', 'fixed')),
          isBugRare: fc.boolean(),
        }),
      ),
    })
    .map(({ subject, isMachineSlow, signalAtMs, campaign }) => ({
      ...subject,
      seed,
      command: campaign === undefined ? 'run' : 'campaign',
      isMachineSlow: isMachineSlow === true,
      signalAtMs,
      timeLimitMs: campaign?.timeLimitMs,
      bugFile: campaign?.bugFile,
      isBugRare: campaign?.isBugRare === true && mayHaveRareBug(subject),
    }));
}

/** The control runs of `api` have other seeds than their run, and a second workload may get the only seed with the bug. */
function mayHaveRareBug(subject: Subject): boolean {
  return (
    subject.bug !== undefined &&
    subject.kind !== 'service' &&
    !subject.traits.includes('also-a-store')
  );
}

/** Returns the case of a seed. Adding a trait or a bug changes the cases of all seeds. */
export async function drawCase(seed: number): Promise<Case> {
  const [drawn] = await fc.sample(createCaseArbitrary(seed), { seed, numRuns: 1 });
  if (drawn === undefined) throw new Error(`expected fast-check to draw a case for seed ${seed}`);
  return drawn;
}

/** Returns the same bug under the same command, without circumstances and with only the trait that it needs. */
export function toPlainCase({ kind, bug, seed, command, isBugRare = false }: Case): Case {
  return { kind, traits: reconcileTraits([], bug), bug, seed, command, isBugRare };
}

/** Whether a time limit or a signal may end the command. */
export function mayBeCutShort({ signalAtMs, timeLimitMs }: Circumstances): boolean {
  return (signalAtMs ?? timeLimitMs) !== undefined;
}

/** Formats a case on one line, such as `run of a store [chunked] with the bug no-sync, seed 7`. */
export function formatCase(given: Case): string {
  const { command, kind, bug, seed, signalAtMs, timeLimitMs, bugFile } = given;
  const flaw = bug === undefined ? 'no bug' : `the ${given.isBugRare ? 'rare ' : ''}bug ${bug}`;
  return [
    `${command} of a ${kind} [${given.traits.join(', ')}] with ${flaw}`,
    given.isMachineSlow === true && 'a slow machine',
    signalAtMs !== undefined && `SIGTERM at ${signalAtMs / 1000} s`,
    timeLimitMs !== undefined && `a limit of ${timeLimitMs / 1000} s`,
    bugFile !== undefined && `a ${bugFile} bug in the project`,
    `seed ${seed}`,
  ]
    .filter(Boolean)
    .join(', ');
}
