import { execa } from 'execa';
import { median } from '../statistics.ts';

export interface Command {
  readonly argv: readonly string[];
  readonly cwd: string;
  /** Standard output must pass this test, so that a failure is never taken for a fast run. */
  readonly expected: Pick<RegExp, 'test'>;
}

export interface Cost {
  /** User and system time of all threads and subprocesses. */
  readonly cpuSeconds: number;
  /** The peak resident memory of the largest process. */
  readonly peakMb: number;
}

/**
 * Runs two commands alternately, and returns their median costs. A first run of each fills the
 * caches and is not counted.
 */
export async function measureInAlternation(
  first: Command,
  second: Command,
  runs: number,
): Promise<readonly [Cost, Cost]> {
  const firstCosts: Cost[] = [];
  const secondCosts: Cost[] = [];
  for (let run = 0; run <= runs; run++) {
    firstCosts.push(await measure(first));
    secondCosts.push(await measure(second));
  }
  return [findMedians(firstCosts.slice(1)), findMedians(secondCosts.slice(1))];
}

export async function measure({ argv, cwd, expected }: Command): Promise<Cost> {
  const { stdout, stderr } = await execa('time', ['-f', 'cost %U %S %M', ...argv], {
    cwd,
    reject: false,
  });
  const [, user, system, kilobytes] = /^cost (\S+) (\S+) (\d+)$/m.exec(stderr) ?? [];
  if (kilobytes === undefined) {
    throw new Error(`expected a report from GNU time, got "${stderr}"; install the package "time"`);
  }
  if (!expected.test(stdout)) {
    throw new Error(`expected the correct result, got ${stdout.slice(-500)}${stderr}`);
  }
  return { cpuSeconds: Number(user) + Number(system), peakMb: (Number(kilobytes) * 1024) / 1e6 };
}

export function formatCost({ cpuSeconds, peakMb }: Cost): string[] {
  return [`${cpuSeconds.toFixed(2)} s`, `${Math.round(peakMb)} MB`];
}

function findMedians(costs: readonly Cost[]): Cost {
  return {
    cpuSeconds: median(costs.map(({ cpuSeconds }) => cpuSeconds)),
    peakMb: median(costs.map(({ peakMb }) => peakMb)),
  };
}
