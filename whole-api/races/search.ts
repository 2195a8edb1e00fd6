// The round of races at the end of a generated run. Like the other rounds, it only suspects.
import type { ApiOperation } from '../../core/api/description.ts';
import type { Race, RaceSchedule } from '../../core/api/script.ts';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import type { RequestSource } from '../requests/requests.ts';
import { isDeclared } from './accept.ts';
import { countRequests, drawPriority } from './budget.ts';
import type { RaceClient } from './client.ts';
import { type Attempt, Contest, SilentNode, UnusableRace } from './contest.ts';
import { generateEpisode } from './episode.ts';
import { type Note, type Outcome, isViolation, nameRule } from './outcomes.ts';
import { type Candidate, listCandidates } from './pairs.ts';
import type { RaceSearch, Suspicion } from './record.ts';

/** The attempts for each pair. Requests that only start together seldom meet between two locks. */
const attemptCounts = { virtual: { holds: 8, starts: 2 }, real: { holds: 0, starts: 12 } };
/** A second turn has other values and other points. The races of a small API end after that. */
const maxTurnsPerKind = 2;
const pairsPerEpisode = 6;
/** The favor for each request of a pair that needed a workflow. Much more would spend an episode on that request. */
const rareFavor = 4;
const maxIdleEpisodes = 3;
/** A time with a resolution of one second shows as noise only after this long. */
export const noiseGapMs = 1100;
/** A suspicion costs a control run, which is far more than these repetitions of the serial orders. */
const repetitionsOfSuspicion = 4;

export class Search {
  readonly #client: RaceClient;
  readonly #source: RequestSource;
  readonly #operations: readonly ApiOperation[];
  readonly #rng: Rng;
  readonly #maxRequests: number;
  /** By the kind of a pair, and by an operation, how often it was raced. */
  readonly #turns = new Map<string, number>();
  readonly #freshSlots = new Set<string>();
  readonly #used = new Set<string>();
  readonly #notes = new Map<Note, number>();
  readonly #suspicions = new Map<string, Suspicion>();
  readonly #counts = { pairs: 0, observedPairs: 0, attempts: 0, acceptedWrites: 0 };
  #hasMetHang = false;
  #silentEpisodes = 0;
  #problem: string | undefined;

  /** `source` has learned in the earlier rounds what the service accepts. */
  constructor(client: RaceClient, source: RequestSource, operations: readonly ApiOperation[]) {
    const { plan } = client.run.test;
    this.#client = client;
    this.#source = source;
    this.#operations = operations;
    this.#rng = rngOf(plan.seed, 'races');
    this.#maxRequests = countRequests(plan);
  }

  async perform(): Promise<RaceSearch> {
    for (let idle = 0; idle < maxIdleEpisodes && !this.#isOver();) {
      const { pairs } = this.#counts;
      await this.#raceEpisode();
      idle = this.#counts.pairs > pairs ? 0 : idle + 1;
    }
    const suspicions = [...this.#suspicions.values()];
    return {
      kind: 'search',
      ...this.#counts,
      operations: this.#used,
      notes: this.#notes,
      suspicions,
      problem: this.#problem,
    };
  }

  async #raceEpisode(): Promise<void> {
    const focus = this.#source.listFocus();
    const wanted = this.#rng
      .shuffle(this.#operations.filter(({ name }) => focus.includes(name)))
      .toSorted((one, other) => this.#countTurns(one.name) - this.#countTurns(other.name));
    const episode = await generateEpisode({
      client: this.#client,
      source: this.#source,
      operations: this.#operations,
      wanted,
      freshSlots: this.#freshSlots,
      rng: this.#rng,
    });
    this.#silentEpisodes = episode === undefined ? this.#silentEpisodes + 1 : 0;
    if (this.#silentEpisodes >= maxIdleEpisodes)
      this.#problem = `${this.#client.node.id} no longer answers writes`;
    if (episode === undefined) return this.#checkNode();
    for (const { operation } of episode.steps) this.#used.add(operation);
    this.#counts.acceptedWrites += episode.steps.filter(({ kind }) => kind === 'write').length;
    const candidates = listCandidates(episode).filter(
      ({ operations }) => !isDeclared(this.#client.driver.accepted, operations),
    );
    const kinds = Map.groupBy(candidates, ({ kind }) => kind);
    const chosen = [...kinds]
      .filter(([kind]) => this.#countTurns(kind) < maxTurnsPerKind)
      .map(([kind, same]) => {
        const rank = Math.min(...same.map((each) => each.rank));
        // An operation that needs a rare state may have no other chance.
        const operations = same[0]?.operations ?? [];
        const untried = operations.filter((name) => this.#countTurns(name) === 0);
        const rare = untried.filter((name) => episode.rare?.has(name));
        const factor = (untried.length > 0 ? 0.5 : 1) / rareFavor ** rare.length;
        const priority = drawPriority({ kind, rank }, this.#client.run.test.plan.seed);
        return { same, cost: this.#countTurns(kind) + factor * priority };
      })
      .sort((one, other) => one.cost - other.cost)
      .slice(0, pairsPerEpisode);
    for (const { same } of chosen)
      if (!this.#isOver()) await this.#tryCandidate(this.#rng.pick(same));
  }

  async #tryCandidate(candidate: Candidate): Promise<void> {
    const { kind, operations } = candidate;
    const races = candidate.listRaces();
    const { run, requestCount } = this.#client;
    run.meter.say(`races, ${Math.floor((100 * requestCount) / this.#maxRequests)} % done`);
    for (const race of races) {
      const contest = new Contest(this.#client, race);
      try {
        await contest.prepare();
        await contest.selectReads();
        // Without a prefix, a deletion may succeed although it has no object.
        const isEmpty = race.prefix.length + contest.orders.listReads().length === 0;
        if (isEmpty && race !== races.at(-1)) continue;
        for (const name of [kind, ...operations]) this.#addTurns(name, 1);
        await this.#contest(contest, race);
        return;
      } catch (error) {
        if (!(error instanceof UnusableRace)) throw error;
        if (error instanceof SilentNode) this.#problem = error.message;
        await this.#checkNode();
        if (this.#problem !== undefined || !contest.orders.isSteady()) break;
      }
    }
    // Another episode may have a better prefix.
    this.#addTurns(kind, 0.5);
  }

  async #contest(contest: Contest, race: Race): Promise<void> {
    const counts = attemptCounts[this.#client.hasVirtualTime ? 'virtual' : 'real'];
    for (const schedule of contest.listSchedules(this.#rng, counts)) {
      const attempt = await contest.race(schedule);
      this.#counts.attempts++;
      const outcome = await this.#examine(contest, race, attempt);
      if (outcome === undefined) continue;
      if (outcome.kind === 'note')
        this.#notes.set(outcome.note, (this.#notes.get(outcome.note) ?? 0) + 1);
      else this.#suspect({ ...race, reads: contest.orders.listReads() }, outcome, schedule);
      // Each further attempt would wait again.
      if (isViolation(outcome) || (outcome.kind === 'note' && outcome.note === 'converged')) break;
    }
    const reads = contest.orders.listReads();
    for (const { operation } of reads) this.#used.add(operation);
    this.#counts.pairs++;
    this.#counts.observedPairs += Number(reads.length > 0);
  }

  /** Lets a new harmful outcome face more noise, and a later read. */
  async #examine(contest: Contest, race: Race, attempt: Attempt): Promise<Outcome | undefined> {
    const outcome = await contest.classify(attempt);
    if (outcome === undefined || outcome.kind === 'note') return outcome;
    if (outcome.kind === 'silent' || this.#suspicions.has(nameRule(race, outcome))) return outcome;
    const repeat = (): Promise<void> =>
      contest.repeat(contest.orders.listRelevant(attempt), attempt.schedule);
    await repeat();
    if (contest.orders.classify(attempt) === undefined) return undefined;
    await this.#client.reader.pause(noiseGapMs);
    const later = await contest.readAgain(attempt);
    await contest.readOrdersAgain();
    for (let turn = 0; turn < repetitionsOfSuspicion; turn++) await repeat();
    if (contest.orders.classify(attempt) === undefined) return undefined;
    return contest.orders.classify(later) ?? { kind: 'note', note: 'converged' };
  }

  #suspect(race: Race, outcome: Suspicion['outcome'], schedule: RaceSchedule): void {
    const rule = nameRule(race, outcome);
    const listOperations = ({ pair }: Race): string =>
      pair
        .map(({ operation }) => operation)
        .sort()
        .join();
    const known = this.#suspicions.getOrInsert(rule, {
      race: { ...race, rule, schedule },
      outcome,
      hasOtherPairs: false,
    });
    known.hasOtherPairs ||= listOperations(known.race) !== listOperations(race);
    // The node may have crashed, or may still have its locks.
    this.#hasMetHang ||= outcome.kind === 'silent';
  }

  async #checkNode(): Promise<void> {
    const { node } = this.#client;
    if (!(await node.isRunning())) this.#problem = `${node.id} exited`;
  }

  #countTurns(name: string): number {
    return this.#turns.get(name) ?? 0;
  }

  #addTurns(name: string, count: number): void {
    this.#turns.set(name, this.#countTurns(name) + count);
  }

  #isOver(): boolean {
    const { reader, requestCount } = this.#client;
    if (this.#problem !== undefined) return true;
    return this.#hasMetHang || requestCount >= this.#maxRequests || reader.isOver();
  }
}
