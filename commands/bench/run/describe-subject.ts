import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Cluster } from '../../../core/cluster/cluster.ts';
import { readPackageJson } from '../../../core/host/package-root.ts';
import { isObject } from '../../../core/json.ts';
import type { BenchCell, BenchSubject } from '../../../core/run/bench.ts';
import type { System } from '../../../core/system/system.ts';
import { computeFingerprint } from '../../../plan/fingerprint.ts';
import type { TestFlags } from '../../../plan/options.ts';
import { planProgram } from '../../../plan/program.ts';
import { rw } from '../../../workloads/rw.ts';
import { planGuarantee } from './guarantee.ts';

/** Describes the system of a cell, from its definition and from its running cluster. */
export async function describeSubject(
  system: System,
  { subject, settings, world }: BenchCell,
  cluster: Cluster,
  test: TestFlags,
): Promise<BenchSubject> {
  const { isInMemory, getDurability, roles } = system.traits;
  const plan = planGuarantee(system, test, { world, settings });
  return {
    name: subject,
    version: await identifyProgram(system, cluster),
    guarantee: rw.guarantee?.(plan).name ?? 'linearizable',
    durability: isInMemory ? 'memory' : (getDurability?.(settings) ?? null),
    ...(roles && {
      roles: Object.fromEntries(roles.map(({ name, nodes }) => [name, nodes.length])),
    }),
  };
}

/** The length of a hash in a version, in hexadecimal digits. */
const hashLength = 16;

/** Returns the version that the program reports, or else fingerprints of its files and of what runs them. */
async function identifyProgram(system: System, cluster: Cluster): Promise<string | null> {
  const [node] = cluster.nodes;
  const reported = node && (await system.driver.readVersion?.(node).catch(() => undefined));
  if (reported !== undefined) return reported;
  if (system.launch.image.kind === 'bundled' && system.file === undefined)
    return `dtest ${readPackageJson().version}`;
  // The files of an existing cluster say nothing about what runs there.
  if (system.existing !== undefined) return null;
  const files = computeFingerprint(system, planProgram(system, cluster.world));
  const parts = [
    ...(files === undefined ? [] : [`files ${files}`]),
    ...identifyImage(cluster),
    ...(await identifyExecutables(cluster)),
  ];
  return parts.length === 0 ? null : parts.join(', ');
}

function identifyImage({ facts: { images } }: Cluster): string[] {
  const id = isObject(images) && isObject(images.system) ? images.system.id : undefined;
  return typeof id === 'string' ? [`image ${id.replace('sha256:', '').slice(0, hashLength)}`] : [];
}

async function identifyExecutables({ nodes }: Cluster): Promise<string[]> {
  const paths = new Set<string>();
  for (const node of nodes)
    for (const path of (await node.listExecutables?.()) ?? []) paths.add(path);
  const names = new Set<string>();
  for (const path of paths) {
    const content = await readFile(path).catch(() => undefined);
    if (content) names.add(`${basename(path)} ${hash('sha256', content).slice(0, hashLength)}`);
  }
  return [...names].sort();
}
