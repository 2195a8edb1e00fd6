import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createKubectl } from '../../worlds/kubernetes/kubectl.ts';
import {
  createNamespace,
  createNamespaceName,
  deleteNamespace,
} from '../../worlds/kubernetes/namespace.ts';
import { parseManifest } from '../../worlds/kubernetes/objects.ts';
import { adminContext, eventuallyInCluster } from '../../worlds/kubernetes/testing/cluster.ts';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { resolveInstalled } from '../../cli/testing/installation.ts';

interface Container {
  image: string;
  env: { name: string; value?: string }[];
  resources: object;
  volumeMounts: object[];
}

interface JobSpec {
  completions?: number;
  template: {
    spec: { containers: Container[]; volumes: object[]; terminationGracePeriodSeconds?: number };
  };
}

const root = resolveInstalled('.');
const kubectl = createKubectl(adminContext, createNamespaceName());

/** Scales a Job down, and lets it run the installed dtest instead of its image's. */
function adaptJob(spec: JobSpec, variables: Readonly<Record<string, string>>): void {
  const pod = spec.template.spec;
  if (variables.SHARDS !== undefined) spec.completions = Number(variables.SHARDS);
  // A pod that ignored SIGTERM would outlast the test.
  pod.terminationGracePeriodSeconds = 3600;
  pod.volumes.push({ name: 'dtest', hostPath: { path: root } });
  for (const container of pod.containers) {
    container.image = 'pairkv:example';
    container.resources = { requests: { cpu: '100m' } };
    container.volumeMounts.push({ name: 'dtest', mountPath: root, readOnly: true });
    for (const variable of container.env) {
      const value = variables[variable.name];
      if (value !== undefined) variable.value = value;
    }
    container.env.push(
      { name: 'PATH', value: `${root}/node_modules/.bin:/usr/local/bin:/usr/bin:/bin` },
      { name: 'NODE_COMPILE_CACHE', value: `${root}/node_modules/.cache/dtest` },
    );
  }
}

async function apply(file: string, variables: Readonly<Record<string, string>>): Promise<void> {
  const items = parseManifest(readFileSync(join(import.meta.dirname, file), 'utf8'));
  for (const { kind, spec } of items) if (kind === 'Job') adaptJob(spec as JobSpec, variables);
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await kubectl.run(['apply', '--filename=-'], { input });
}

function readJobField(job: string, path: string): Promise<string> {
  return kubectl.run(['get', 'job', job, `--output=jsonpath={${path}}`]);
}

function waitForOutcome(job: string): Promise<string> {
  return eventuallyInCluster(`the end of ${job}`, async () => {
    const conditions = await readJobField(job, '.status.conditions[*].type');
    return /\b(?:Complete|Failed)\b/.exec(conditions)?.[0];
  });
}

/** Merges the shards of the current campaign Job, as the README does. */
async function merge(): Promise<{ outcome: string; output: string }> {
  await apply('merge.yaml', { JOB_UID: await readJobField('dtest-campaign', '.metadata.uid') });
  const outcome = await waitForOutcome('dtest-merge');
  return { outcome, output: await kubectl.run(['logs', 'job/dtest-merge']) };
}

function runInPod(script: string): Promise<string> {
  return kubectl.run(['exec', 'job/dtest-campaign', '--', 'sh', '-c', script]);
}

describe('the Indexed Job', () => {
  beforeAll(() => createNamespace(kubectl, { runId: 'job', owner: ownerMark(), keep: false }));
  afterAll(() => deleteNamespace(kubectl));

  it('stops on SIGTERM, and resumes the shard in a new pod', async () => {
    const campaigns = '/parts/*/shards/0/campaign/*';
    const waitForRunsAbove = (count: number): Promise<number> =>
      eventuallyInCluster(`more than ${count} runs`, async () => {
        const runs = Number(
          await runInPod(`cat ${campaigns}/results.jsonl | wc -l`).catch(() => 0),
        );
        return runs > count && runs;
      });
    await apply('job.yaml', { SEEDS: '1..100000', SHARDS: '1' });
    await waitForRunsAbove(0);

    await kubectl.run(['delete', 'pods', '--all', '--wait=false']);
    await eventuallyInCluster(
      'the interrupted pod to fail',
      async () => (await readJobField('dtest-campaign', '.status.failed')) === '1',
    );
    await waitForRunsAbove(await waitForRunsAbove(0));
    // dtest writes the summary only if it stops in an orderly way.
    expect(await runInPod(`ls -d ${campaigns} ${campaigns}/summary.json | wc -l`)).toBe('2');
  });

  it('runs and merges a second campaign on the same volume', async () => {
    await kubectl.run(['delete', 'job', 'dtest-campaign', '--ignore-not-found']);
    await apply('job.yaml', { SEEDS: '201..206', SHARDS: '2' });
    expect(await waitForOutcome('dtest-campaign')).toBe('Complete');
    const { outcome, output } = await merge();
    expect(output).toContain('VALID  no failure in 18 runs');
    expect(outcome).toBe('Complete');
  });
});
