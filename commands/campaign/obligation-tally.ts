// A campaign's record of obligations: what each combination was asked to do, and the evidence of its runs.
import {
  type Obligation,
  type ObligationKind,
  type RecordEntry,
  applyEvidence,
} from '../../core/verdict/obligations.ts';
import type { CampaignEntry } from '../../core/run/campaign-summary.ts';
import type { ResultLine } from './result-line.ts';

interface Count {
  exercised: number;
  /** The conclusive runs that have listed it as open. */
  missed: number;
  /** The lowest seed that has listed it as open, so that the order of the runs does not matter. */
  first?: { readonly seed: number; readonly reason: string };
}

/** Combinations with one system and the same settings, whose evidence adds up. */
export interface Scope {
  readonly system: string;
  readonly settings: string;
  readonly members: readonly ScopeMember[];
}

export interface ScopeMember {
  /** The index of the combination. */
  readonly index: number;
  readonly workload: string;
  readonly asked: readonly Obligation[];
}

export class ObligationTally {
  readonly #counts = new Map<number, Map<string, Count>>();
  readonly #conclusive = new Map<number, number>();

  /** An inconclusive run can only say why something is missing. */
  add(line: ResultLine, isConclusive: boolean): void {
    const { combination, seed, tried = [], untried = {} } = line;
    const counts = this.#counts.get(combination) ?? new Map<string, Count>();
    this.#counts.set(combination, counts);
    if (isConclusive) this.#conclusive.set(combination, this.#countConclusive(combination) + 1);
    for (const id of isConclusive ? tried : []) addCount(counts, id, { exercised: 1, missed: 0 });
    for (const [id, reason] of Object.entries(untried))
      addCount(counts, id, { exercised: 0, missed: Number(isConclusive), first: { seed, reason } });
  }

  summarize({ system, settings, members }: Scope): CampaignEntry[] {
    const counts = new Map<string, Count>();
    let runs = 0;
    for (const { index, workload } of members) {
      const exercised = this.#countConclusive(index);
      runs += exercised;
      if (exercised > 0)
        addCount(counts, `workload the workload ${workload}`, { exercised, missed: 0 });
      for (const [id, count] of this.#counts.get(index) ?? []) addCount(counts, id, count);
    }
    const observed = [...counts.keys()]
      .sort()
      .flatMap((id) => toEntry(id, counts.get(id) as Count, runs));
    const asked = members.flatMap((member) => member.asked);
    return applyEvidence(asked, observed).map((entry) => ({ ...entry, system, settings }));
  }

  #countConclusive(combination: number): number {
    return this.#conclusive.get(combination) ?? 0;
  }
}

function addCount(counts: Map<string, Count>, id: string, added: Count): void {
  const { exercised = 0, missed = 0, first: earlier } = counts.get(id) ?? {};
  const first =
    (earlier?.seed ?? Infinity) <= (added.first?.seed ?? Infinity) ? earlier : added.first;
  const sum = { exercised: exercised + added.exercised, missed: missed + added.missed };
  counts.set(id, { ...sum, ...(first && { first }) });
}

/** A run lists only the situations that it has missed, so the campaign has missed those that all of them list. */
function toEntry(id: string, { exercised, missed, first }: Count, runs: number): RecordEntry | [] {
  const kind = id.slice(0, id.indexOf(' ')) as ObligationKind;
  if (kind === 'situation' && (runs === 0 || missed < runs)) return [];
  const entry = { kind, name: id.slice(kind.length + 1), isRequired: false, exercised };
  const reason = exercised === 0 ? (first?.reason ?? '') : '';
  return reason === '' ? entry : { ...entry, reason };
}
