import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CampaignOptions } from '../campaign.ts';
import type { ResultLine } from '../result-line.ts';

/** A run of this size takes tens of milliseconds. */
export const smallCampaign: CampaignOptions = {
  workloads: 'register',
  nodes: 3,
  rate: 50,
  time: '4s',
  nemesisInterval: '1s',
  swarm: 'off',
  workers: 1,
};

/** Reads the results of campaigns in a fixed order, without their durations. */
export function readResults(...campaigns: readonly { readonly path: string }[]): ResultLine[] {
  return campaigns
    .flatMap(({ path }) => readFileSync(join(path, 'results.jsonl'), 'utf8').trim().split('\n'))
    .map((line) => ({ ...(JSON.parse(line) as ResultLine), wallMs: 0 }))
    .sort((one, other) => one.combination - other.combination || one.seed - other.seed);
}
