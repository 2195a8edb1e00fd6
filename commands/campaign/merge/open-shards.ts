import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { type SavedCampaign, campaignFile, openCampaign } from '../campaign-directory.ts';
import { detectKind, rejectOtherKind } from '../../../results/kinds.ts';
import { type CampaignEnd, readCampaignEnd } from '../read-campaign.ts';

/** The campaign of one shard, loaded from disk. */
export interface CampaignShard extends SavedCampaign {
  /** Null if the campaign did not finish. */
  readonly summary: CampaignEnd | null;
}

/**
 * Opens all campaigns below the directories. Throws if they are not shards of the same campaign.
 */
export async function openShards(
  directories: readonly string[],
): Promise<readonly CampaignShard[]> {
  const found = new Set<string>();
  for (const directory of directories) {
    const inside = await findCampaigns(directory, maxDepth);
    if (inside.length === 0) {
      rejectOtherKind('.', directory, 'campaigns');
      throw new UsageError(
        `expected campaigns in ${directory}, directories with a ${campaignFile}, got ${existsSync(directory) ? 'none' : 'no such directory'}`,
      );
    }
    for (const path of inside) found.add(path);
  }
  const parts = await Promise.all([...found].sort().map(openShard));
  assertSameCampaign(parts);
  return parts;
}

/** CI systems nest the results of each job: `parts/job-3/store/campaign/<timestamp>`. */
const maxDepth = 5;

async function findCampaigns(directory: string, depth: number): Promise<readonly string[]> {
  if (detectKind(directory, ['campaign'])) return [directory];
  if (depth === 0 || detectKind(directory, ['run', 'bench'])) return [];
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  const inside = entries.filter((entry) => entry.isDirectory());
  const found = await Promise.all(
    inside.map(({ name }) => findCampaigns(join(directory, name), depth - 1)),
  );
  return found.flat();
}

async function openShard(path: string): Promise<CampaignShard> {
  return { ...(await openCampaign('', path)), summary: await readCampaignEnd(path) };
}

function assertSameCampaign(parts: readonly CampaignShard[]): void {
  const [first, ...others] = parts;
  // Shards may begin on different days, and the date can change what was measured.
  const campaignKey = ({ plan }: CampaignShard): string =>
    JSON.stringify([
      plan.dtest,
      plan.seeds,
      plan.combinations.map(
        ({
          date: _date,
          electionMs: _election,
          measuredFailover: _failover,
          hasUnusedKeys: _keys,
          hasCostlyStarts: _starts,
          hasNoDataFiles: _files,
          acceptedSizes: _sizes,
          damagedSize: _damaged,
          refusedSize: _refused,
          obligations: _obligations,
          ...rest
        }) => rest,
      ),
    ]);
  const mismatch = others.find(
    (each) => first !== undefined && campaignKey(each) !== campaignKey(first),
  );
  if (first === undefined || mismatch === undefined) return;
  const describe = ({ path, plan }: CampaignShard): string =>
    `\`${plan.command}\` of dtest ${plan.dtest}${describeProgram(plan)} in ${path}`;
  throw new UsageError(
    `expected shards of one campaign, got ${describe(first)} and ${describe(mismatch)}; specify only the directories of one campaign`,
  );
}

function describeProgram({ combinations }: CampaignShard['plan']): string {
  const fingerprints = [...new Set(combinations.flatMap(({ fingerprint }) => fingerprint ?? []))];
  return fingerprints.length === 0 ? '' : ` on the program ${fingerprints.join(', ')}`;
}

/**
 * Returns the current path of a saved run. It is beside the campaign's directory, which may have
 * been copied from another machine.
 */
export function resolveSavedRun({ path }: CampaignShard, saved: string): string {
  const moved = join(dirname(dirname(path)), basename(dirname(saved)), basename(saved));
  return existsSync(moved) ? moved : saved;
}
