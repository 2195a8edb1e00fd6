import { chmodSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { isRootUser } from '../../../../core/host/platform.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { getCallNumber } from '../calls/numbers.ts';
import { virtualPaths } from '../files/initial-files.ts';
import type { Guest } from '../guest.ts';
import { runAlone } from '../run-alone.ts';
import { Script, addSequence, describeResult, type sequences } from './call-scripts.ts';

/** An interpreter of scripts, as an ordinary program and as a guest. */
export interface Interpreter {
  readonly executable: string;
  readonly guest: Guest;
  readonly canPoll?: boolean;
}

/** Runs a sequence of calls for each seed in both places. Returns each that differs, up to its first difference. */
export function compareWithLinux(
  { executable, guest, canPoll = false }: Interpreter,
  kind: keyof typeof sequences,
  seeds: readonly number[],
): string[] {
  const script = new Script();
  script.canPoll = canPoll;
  const ranges = seeds.map((seed) => {
    const from = script.calls.length;
    addSequence(script, kind, rngOf(seed, kind));
    return { seed, from, to: script.calls.length };
  });
  const text = script.calls
    .map(([name, ...args]) => `${getCallNumber(name)} ${args.join(' ')}\n`)
    .join('');
  const parse = (output: string): string[] => {
    const lines = output.trimEnd().split('\n');
    if (lines.length !== script.calls.length)
      throw new Error(`expected a line for each call, got …${output.slice(-2000)}`);
    return lines.map((line, at) => {
      const [result, hex = ''] = line.replace(/^[\d.]+ \| /, '').split(' ');
      return describeResult(script.calls[at]!, Number(result), Buffer.from(hex, 'hex'));
    });
  };
  const real = parse(runOnLinux(executable, text));
  const launch = {
    command: () => [virtualPaths.program, join(virtualPaths.data, 'script')],
    files: () => ({ script: text }),
  };
  const simulated = parse(runAlone(guest, 1, launch).log);
  return ranges.flatMap(({ seed, from, to }) => {
    const lines = [`seed ${seed}`];
    for (let at = from; at < to; at++) {
      lines.push(`${script.calls[at]!.join(' ')} = ${real[at]!}`);
      if (real[at] !== simulated[at])
        return `${lines.join('\n')}, but simulated: ${simulated[at]!}`;
    }
    return [];
  });
}

/** Root would ignore the permissions of files. */
const nobody = { uid: 65_534, gid: 65_534 };

/** It runs on a tmpfs, because the temporary directory may be an overlay with rules of its own. */
function runOnLinux(executable: string, script: string): string {
  using cleanup = new DisposableStack();
  const createDirectory = (parent: string): string => {
    const path = mkdtempSync(join(parent, 'dtest-calls-'));
    chmodSync(path, 0o1777);
    cleanup.defer(() => rmSync(path, { recursive: true }));
    cleanup.defer(() => void execaSync('chmod', ['-R', 'u+rwx', path]));
    return path;
  };
  const program = join(createDirectory(tmpdir()), 'calls');
  const cwd = createDirectory('/dev/shm');
  copyFileSync(executable, program);
  writeFileSync(join(cwd, 'script'), script);
  for (const path of [program, join(cwd, 'script')]) chmodSync(path, 0o755);
  return execaSync(program, ['script'], { cwd, ...(isRootUser() && nobody) }).stdout;
}
