// The reader of a campaign's files. The texts in this file are those of format 1, and do not follow the
// wording of later versions. A line does not state its format, so upgrading today's changes nothing.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type StoredIdentity,
  upgradeIdentity,
  upgradePattern,
} from '../shared/readers/upgrade-identity.ts';
import { quoteSavedCommand } from '../shared/saved-data/saved-command.ts';
import { parseUntried } from '../../core/verdict/obligations.ts';
import type { BugIdentity } from '../../core/verdict/bug.ts';
import { formatIdentity, isSameBug } from '../../diagnosis/bugs/identity.ts';
import { formatPattern } from '../../diagnosis/bugs/matching.ts';
import type { CampaignSummary, Example } from '../../core/run/campaign-summary.ts';
import {
  hasValidity,
  readStored,
  upgradeCommand,
  upgradeFaultCounts,
  upgradeWords,
} from '../../results/format.ts';
import { resultKinds } from '../../results/kinds.ts';
import type { DigestBug } from './bugs/digest-bugs.ts';
import type { RegressionLine } from './bugs/regressions.ts';
import type { CampaignPlan } from './campaign-plan.ts';
import type { Combination } from './combinations.ts';
import type { Gap } from './digest.ts';
import { type ResultLine, countOperations } from './result-line.ts';

/** Reads `campaign.json`. Throws `UsageError` if it is missing or invalid. */
export async function readCampaignPlan(directory: string): Promise<CampaignPlan> {
  const { hasRecoveryCheck: _, ...saved } = await readStored(
    join(directory, resultKinds.campaign.marker),
    ({ seeds, combinations }) => typeof seeds === 'string' && Array.isArray(combinations),
  );
  const plan = saved as unknown as CampaignPlan;
  return {
    ...plan,
    schema: 2,
    command: upgradeCommand(quoteSavedCommand(plan.command)),
    combinations: plan.combinations.map(upgradeCombination),
  };
}

type StoredCombination = Combination & {
  readonly revision?: number;
  readonly notTried?: readonly string[];
};

function upgradeCombination({ revision: _, notTried, ...saved }: StoredCombination): Combination {
  const untried = (notTried ?? []).map(parseUntried);
  return {
    ...saved,
    words: upgradeWords(saved.words),
    ...(untried.length > 0 && { obligations: [...(saved.obligations ?? []), ...untried] }),
  };
}

/** What only the summary of a campaign records. The rest of it is derived from the lines again. */
export type CampaignEnd = Pick<
  CampaignSummary,
  'done' | 'workers' | 'problems' | 'endedEarly' | 'reachedTimeLimit'
>;

/** Reads `summary.json`. Resolves with null if the campaign did not finish. */
export async function readCampaignEnd(directory: string): Promise<CampaignEnd | null> {
  const path = join(directory, resultKinds.campaign.end);
  const saved = await readStored(path, () => true).catch(() => null);
  if (saved === null) return null;
  const reachedTimeLimit = saved.endedEarly === 'the time limit ran out';
  return { reachedTimeLimit, ...saved } as unknown as CampaignEnd;
}

/** The verdict that a campaign has saved, with the runs that its report names. */
export interface CampaignOutcome extends Pick<CampaignSummary, 'valid' | 'reason' | 'exitCode'> {
  readonly systems: readonly string[];
  readonly examples: readonly Pick<Example, 'seed' | 'reason' | 'path'>[];
}

/** Reads the verdict in `summary.json`. Resolves with undefined if there is none, and throws `UsageError` if it is invalid. */
export async function readCampaignOutcome(directory: string): Promise<CampaignOutcome | undefined> {
  const path = join(directory, resultKinds.campaign.end);
  if (!existsSync(path)) return undefined;
  const saved = (await readStored(path, hasValidity)) as unknown as Partial<CampaignSummary>;
  const { combinations = [], bugs = [], doubts = [], failures = [], unknowns = [] } = saved;
  const { valid, reason, exitCode } = saved as CampaignOutcome;
  const examples = [
    ...bugs.flatMap(({ example, otherExamples = [] }) => [example ?? [], otherExamples].flat()),
    ...doubts.flatMap(({ example }) => example ?? []),
    ...[...failures, ...unknowns, ...(saved.otherFindings ?? [])].flatMap(
      (group) => group.examples,
    ),
  ];
  return { valid, reason, exitCode, systems: combinations.map(({ system }) => system), examples };
}

/** Upgrades a parsed line of `results.jsonl`. */
export function toResultLine(parsed: unknown): ResultLine {
  const line = parsed as ResultLine;
  const gap = findGap(line);
  const faults = Object.entries(line.faults).map(
    ([name, counts]) => [name, upgradeFaultCounts(counts)] as const,
  );
  return {
    ...line,
    faults: Object.fromEntries(faults),
    ...(gap !== undefined && { gap }),
    ...(line.bugs && { bugs: upgradeBugs(line.bugs) }),
  };
}

/** 0.1.0 saved only as text why a run has no verdict. */
function findGap(line: ResultLine): Gap | undefined {
  if (line.gap !== undefined || line.outcome !== 'unknown') return line.gap;
  if (line.kind === 'not deterministic: a seed failed, and then ran differently')
    return 'unrepeated-failure';
  // Only a run that ended has statistics. Without them, a hang looks like a harness error.
  return line.mismatch === undefined && countOperations(line) === 0 ? 'harness-error' : undefined;
}

/** 0.5.0 also saved the identities that 0.4.0 would have given. */
interface StoredBug extends Omit<DigestBug, 'consequences'> {
  readonly isFormer?: true;
  readonly formerIdentity?: StoredIdentity;
  readonly consequences?: readonly (string | BugIdentity)[];
}

/** Bugs that are one today are listed once, as they are for the saved run. */
function upgradeBugs(saved: readonly StoredBug[]): DigestBug[] {
  const bugs = saved.map(({ isFormer: _, formerIdentity, consequences, ...bug }): DigestBug => {
    const symptom = formerIdentity && upgradeIdentity(formerIdentity).symptom;
    const later = consequences?.map((each) => (typeof each === 'string' ? each : each.failure));
    return {
      ...bug,
      ...upgradeIdentity(bug.identity),
      ...(symptom && { symptom }),
      ...(later && { consequences: later }),
    };
  });
  const groups = Map.groupBy(bugs, ({ identity }) => formatIdentity(identity));
  return [...groups.values()].flatMap((same) => same.slice(0, 1));
}

/** Upgrades a parsed line of `regressions.jsonl`. */
export function toRegressionLine(parsed: unknown): RegressionLine {
  const { suspect, ...line } = parsed as RegressionLine;
  return {
    ...line,
    key: upgradeKey(line.key),
    ...(suspect && { suspect: { ...suspect, line: toResultLine(suspect.line) } }),
  };
}

/** The key of a regression test ends with the fields of its identity. */
function upgradeKey(key: string): string {
  return key.replace(/(?<=\]\] )\[(?:"(?:[^"\\]|\\.)*"|null|,)+\]$/u, (fields) => {
    const values = (JSON.parse(fields) as (string | null)[]).map((each) => each ?? undefined);
    const [failure, anomaly, after, file, call, fault, judgment] = values;
    const identity = { failure, anomaly, after, file, call, fault, judgment } as StoredIdentity;
    const pattern = { ...upgradePattern(identity), title: '' };
    return isSameBug(pattern, { identity }) ? fields : formatPattern(pattern);
  });
}
