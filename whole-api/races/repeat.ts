// Repeats the race that a plan lists, on a process that has served nothing else. An outcome is confirmed if it
// recurs several times, never occurs in a serial order, and lasts.
//
// A service may answer differently now and then, for any reason. If the serial orders are executed twice as often
// as the race, all of four such answers fall among its attempts with a probability of at most 1 in 81.
import type { Race, RaceSchedule } from '../../core/api/script.ts';
import { rngOf } from '../../core/math/rng.ts';
import { isSimulatedProgram } from '../../core/simulation/programs.ts';
import { type StackGroup, groupStacks } from '../../core/simulation/stacks.ts';
import { defaultSettleMs } from '../perform/reader.ts';
import type { RaceClient } from './client.ts';
import { type Attempt, Contest, UnusableRace } from './contest.ts';
import { type HarmfulOutcome, bothOrders, isViolation, nameRule } from './outcomes.ts';
import type { RaceRepetition } from './record.ts';
import { noiseGapMs } from './search.ts';

interface Hit {
  readonly attempt: Attempt;
  readonly outcome: HarmfulOutcome;
}

const maxAttempts = 200;
const minHits = 4;
/** Each may cost a timeout. */
const minSilentHits = 2;
/** How often each serial order is executed before the attempts, since a crash leaves no later chance, and after them. */
const minRepetitions = { before: 4, after: 8 };
/** A schedule that has had an outcome is tried this often before the others get their turn again. */
const maxMisses = 3;
/** The points of each request at which a hold looks for work after its answer. */
const pointsForLateWork = 16;

export async function repeatRace(client: RaceClient, race: Race): Promise<RaceRepetition> {
  const contest = new Contest(client, race);
  try {
    return await new Repetition(client, race, contest).perform();
  } catch (error) {
    if (!(error instanceof UnusableRace)) throw error;
    return { kind: 'unusable', reason: error.message, isSteady: contest.orders.isSteady() };
  }
}

class Repetition {
  readonly #client: RaceClient;
  readonly #race: Race;
  readonly #contest: Contest;
  /** While a race is shrunk, one hit is enough, and nothing waits. */
  readonly #isBrief: boolean;
  #attempts = 0;
  #isNodeLost = false;

  constructor(client: RaceClient, race: Race, contest: Contest) {
    this.#client = client;
    this.#race = race;
    this.#contest = contest;
    this.#isBrief = race.isBrief === true;
  }

  async perform(): Promise<RaceRepetition> {
    const contest = this.#contest;
    await contest.prepare();
    for (let turn = 0; turn < (this.#isBrief ? 1 : minRepetitions.before); turn++)
      await contest.repeat(bothOrders, turn % 2 === 0 ? undefined : this.#race.schedule);
    const hits = await this.#collectHits();
    const attempts = this.#attempts;
    const checked = this.#isBrief || this.#isNodeLost ? hits : await this.#control(hits);
    const [witness] = checked;
    if (witness === undefined && hits.length > 0) return { kind: 'explained', attempts };
    if (witness === undefined || !this.#isEnough(checked))
      return { kind: 'unconfirmed', hits: checked.length, attempts };
    const { attempt, outcome } = witness;
    const mayBeLate = !this.#isBrief && outcome.kind !== 'silent' && isViolation(outcome);
    const serial = contest.orders.listRelevant(attempt).flatMap((order) => {
      const exchanges = contest.getLatest(order)?.scope.listExchanges();
      return exchanges === undefined ? [] : [[order, exchanges] as const];
    });
    return {
      kind: 'confirmed',
      witness: {
        race: { ...this.#race, schedule: attempt.schedule },
        outcome,
        exchanges: attempt.scope.listExchanges(),
        serial: new Map(serial),
        hold: attempt.hold,
        blocked: this.#isNodeLost && !this.#isBrief ? await this.#listBlocked() : [],
        lateOperation: mayBeLate ? await this.#findLateWork(checked) : undefined,
        hits: checked.length,
        attempts,
      },
    };
  }

  /** Resolves with the hits of one rule, of which the first has a stack if any has. A doubt is the last resort. */
  async #collectHits(): Promise<readonly Hit[]> {
    const hits = new Map<string, Hit[]>();
    const { rule: expected, schedule: saved } = this.#race;
    const others = this.#listSchedules();
    let favorite = saved && { schedule: saved, misses: 0 };
    while (this.#attempts < maxAttempts && !this.#isNodeLost) {
      const isFavored = favorite !== undefined && favorite.misses++ < maxMisses;
      const schedule = isFavored ? favorite?.schedule : others.shift();
      if (schedule === undefined) break;
      // A stack may take seconds. The first attempt must have it, because it may end the process.
      const readsStack =
        !this.#isBrief && isFavored && favorite?.misses === 1 && !hasStack(hits, schedule);
      const hit = await this.#attempt(schedule, readsStack);
      if (hit === undefined) continue;
      const rule = nameRule(this.#race, hit.outcome);
      const same = hits.getOrInsert(rule, []);
      if (readsStack) same.unshift(hit);
      else same.push(hit);
      if (rule !== expected && !isViolation(hit.outcome)) continue;
      if (this.#isEnough(same)) return same;
      favorite = { schedule, misses: 0 };
    }
    return hits
      .values()
      .reduce<Hit[]>((most, each) => (each.length > most.length ? each : most), []);
  }

  /** The simulator tries every point, because a change of the program moves them. */
  #listSchedules(): RaceSchedule[] {
    const rng = rngOf(this.#client.run.test.plan.seed, 'race schedules');
    const counts = this.#client.hasVirtualTime
      ? { holds: this.#isBrief ? 16 : maxAttempts / 2, starts: 16 }
      : { holds: 0, starts: this.#isBrief ? maxAttempts / 4 : maxAttempts };
    const { holdAt = 0 } = this.#race.schedule ?? {};
    const getDistance = (each: RaceSchedule): number =>
      Math.abs((each.holdAt ?? 0) - holdAt) + (each.first === this.#race.schedule?.first ? 0 : 10);
    const schedules = this.#contest.listSchedules(rng, counts);
    return holdAt > 0
      ? schedules.sort((one, other) => getDistance(one) - getDistance(other))
      : schedules;
  }

  async #attempt(schedule: RaceSchedule, readsStack: boolean): Promise<Hit | undefined> {
    const contest = this.#contest;
    this.#attempts++;
    const attempt = await contest.race(schedule, { readsStack });
    const seen = await contest.classify(attempt);
    if (seen === undefined || seen.kind === 'note') return undefined;
    try {
      await contest.repeat(
        seen.kind === 'silent' ? bothOrders : contest.orders.listRelevant(attempt),
      );
    } catch (error) {
      if (seen.kind !== 'silent' || !(error instanceof UnusableRace)) throw error;
      if (this.#client.reader.isOver() || !contest.orders.isSteady()) throw error;
      this.#isNodeLost = true;
    }
    return this.#reclassify(attempt);
  }

  #reclassify(attempt: Attempt): Hit | undefined {
    const outcome = this.#contest.orders.classify(attempt);
    return outcome === undefined || outcome.kind === 'note' ? undefined : { attempt, outcome };
  }

  #isEnough(hits: readonly Hit[]): boolean {
    if (this.#isBrief) return hits.length > 0;
    if (hits[0]?.outcome.kind !== 'silent') return hits.length >= minHits;
    return this.#isNodeLost || hits.length >= minSilentHits;
  }

  /** Resolves with the hits that remain after the time to settle, and after many more serial executions. */
  async #control(hits: readonly Hit[]): Promise<readonly Hit[]> {
    const contest = this.#contest;
    const { reader } = this.#client;
    const [first] = hits;
    if (first === undefined) return [];
    const { kind } = first.outcome;
    const settleMs = kind === 'damaged' ? (reader.getChosenSettleMs() ?? defaultSettleMs) : 0;
    await reader.pause(Math.max(noiseGapMs, settleMs));
    const later: Attempt[] = [];
    for (const { attempt } of hits)
      later.push(kind === 'silent' ? attempt : await contest.readAgain(attempt));
    await contest.readOrdersAgain();
    const orders = kind === 'silent' ? bothOrders : contest.orders.listRelevant(first.attempt);
    // Too few hits give no violation in any case.
    const repetitions = Math.max(minRepetitions.after, this.#isEnough(hits) ? this.#attempts : 0);
    for (let turn = 0; turn < repetitions; turn++)
      await contest.repeat(orders, turn % 2 === 0 ? first.attempt.schedule : undefined);
    return later
      .flatMap((attempt) => this.#reclassify(attempt) ?? [])
      .filter(({ outcome }) => outcome.kind === kind);
  }

  /**
   * A request that only queues its work is answered before its effect, so the race may have met that work. Such a
   * request says 202, or a hold in its work does not delay its answer, or its reads change afterwards.
   */
  async #findLateWork(hits: readonly Hit[]): Promise<string | undefined> {
    const contest = this.#contest;
    const { pair } = this.#race;
    const { schedule, answers } = (hits[0] as Hit).attempt;
    const queued = pair.find((_, side) => answers[side]?.status === 202);
    if (queued !== undefined) return queued.operation;
    if (hits.every(({ attempt }) => attempt.hold?.wasAnswered === true))
      return pair[schedule?.first ?? 0].operation;
    const rng = rngOf(this.#client.run.test.plan.seed, 'late work');
    for (const each of contest.listSchedules(rng, { holds: pointsForLateWork, starts: 2 })) {
      const order = each.first === 0 ? 'A' : 'B';
      const answered = await contest.executeSerially(order, each);
      await this.#client.reader.pause(noiseGapMs);
      const later = await contest.readAgain(answered);
      if (contest.orders.compareReads(answered, later, order).length > 0)
        return pair[each.first].operation;
    }
    return undefined;
  }

  async #listBlocked(): Promise<StackGroup[]> {
    const { node } = this.#client;
    if (!isSimulatedProgram(node) || !(await node.isRunning())) return [];
    return groupStacks((await node.dumpStacks()).filter(({ waitsForLock }) => waitsForLock));
  }
}

function hasStack(hits: ReadonlyMap<string, readonly Hit[]>, schedule: RaceSchedule): boolean {
  return hits
    .values()
    .some(
      ([first]) => first?.attempt.schedule === schedule && first.attempt.hold?.stack.length !== 0,
    );
}
