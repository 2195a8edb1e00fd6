// The reader of `bench.json`.
import { join } from 'node:path';
import { build, encodeIntoCompressedBase64 } from 'hdr-histogram-js';
import { parseDuration } from '../../../plan/options/durations.ts';
import { quoteSavedCommand } from '../../shared/saved-data/saved-command.ts';
import { blameInput } from '../../../core/failure.ts';
import type { Bench, BenchRound } from '../../../core/run/bench.ts';
import { decodeLatencies } from '../../../reports/benchmark/latencies.ts';
import { readStored, upgradeCommand, upgradeValues } from '../../../results/format.ts';
import { benchFile } from '../../../results/run-directory.ts';
import { benchOptions } from './options.ts';

/** Reads the benchmark in a directory. Throws `UsageError` if it is missing or invalid. */
export async function readBench(directory: string): Promise<Bench> {
  const path = join(directory, benchFile);
  const saved = await readStored(path, ({ cells, rounds }) => [cells, rounds].every(Array.isArray));
  const bench = { ...saved, command: quoteSavedCommand(saved.command) } as unknown as Bench;
  if (saved.schema === 2) return bench;
  return blameInput(`expected a benchmark in ${path}`, () => upgradeBench(bench));
}

export function upgradeBench(saved: Bench): Bench {
  return {
    ...saved,
    schema: 2,
    command: upgradeCommand(saved.command),
    cells: saved.cells.map(upgradeValues),
    rounds: saved.rounds.map((round) => addTimeouts(round, saved.command)),
    facts: upgradeValues(saved.facts),
  };
}

/** The first benchmarks saved only the number of timeouts, so each kind of operation gets its share of them. */
function addTimeouts(round: BenchRound, command: string): BenchRound {
  const { counts, reasons, latencies } = round;
  const total = reasons?.timeout ?? 0;
  if (total === 0 || counts.ok === 0 || (round.timeouts ?? round.earlyTimeouts) !== undefined)
    return round;
  // The command leaves out the default.
  const [, timeout = benchOptions.timeout.default] = / --timeout (\S+)/u.exec(command) ?? [];
  const timeoutUs = Math.round(1000 * parseDuration(timeout, '--timeout'));
  const timeouts = Object.keys(latencies).map((kind) => {
    const share = decodeLatencies([{ latencies }], { kind }).count / counts.ok;
    const histogram = build({ numberOfSignificantValueDigits: 3 });
    histogram.recordValueWithCount(timeoutUs, Math.ceil(total * share));
    return [kind, encodeIntoCompressedBase64(histogram)] as const;
  });
  return { ...round, timeouts: Object.fromEntries(timeouts) };
}
