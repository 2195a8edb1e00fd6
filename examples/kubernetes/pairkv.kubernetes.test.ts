import { mkdtempSync, rmSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { testContext } from '../../worlds/kubernetes/testing/cluster.ts';
import { bin } from '../../cli/testing/installation.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-pairkv-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function runDtest(
  args: readonly string[],
  cwd = directory,
): Promise<{ exitCode: number | undefined; output: string }> {
  const options = { cwd, all: true, reject: false } as const;
  const { exitCode, all } = await execa(process.execPath, [bin, ...args], options);
  return { exitCode, output: all };
}

function runPairkv(flags: string): ReturnType<typeof runDtest> {
  const system = join(import.meta.dirname, 'pairkv.system.ts');
  const common = `--world kubernetes --context ${testContext} --rate 30 --time 30s --seed 1 --quiet`;
  return runDtest(['run', '--system', system, ...`${common} ${flags}`.split(' ')]);
}

// The runs mostly wait for pods and faults.
describe.concurrent('the Kubernetes example', () => {
  it('loses writes with ack=early', async () => {
    const { exitCode, output } = await runPairkv(
      '--set ack=early --nemesis partition:isolate-leader',
    );
    expect(output).toContain('INVALID  not linearizable');
    expect(exitCode).toBe(1);
  });

  it('is linearizable with ack=majority', async () => {
    const { exitCode, output } = await runPairkv(
      '--set ack=majority --nemesis partition:isolate-leader,kill',
    );
    expect(output).toContain('✓ VALID');
    expect(exitCode).toBe(0);
  });

  it('gets a system file from dtest init, which finds the value that scales the chart', async () => {
    // Elsewhere, the runs would load the configuration file that it writes.
    const project = join(directory, 'project');
    await cp(join(import.meta.dirname, 'chart'), join(project, 'charts/kv'), { recursive: true });
    expect((await runDtest(['init'], project)).output).toContain(
      'try --world kubernetes --context NAME',
    );
    expect(await readFile(join(project, 'dtest.system.ts'), 'utf8')).toContain(
      "'helm template pairkv ./charts/kv -n {namespace} --set replicas={nodes}'",
    );
  });
});
