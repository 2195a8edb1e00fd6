// cspell:ignore fsanitize ASAN TSAN UBSAN exitcode strcmp
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { createSourceReader } from '../../../core/host/source-lines.ts';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { createTraits } from '../../../core/system/defaults.ts';
import { addSources, classifyReport } from '../../../runner/logs/detector-findings.ts';
import { findDetectorReports } from '../../../runner/logs/detector-reports.ts';
import { splitLog } from '../../../runner/logs/uncaught-exceptions.ts';
import { isArm64 } from '../linux/abi.ts';
import { runAlone } from '../linux/run-alone.ts';
import { createNativeGuest } from './guest.ts';
import { whyMachineUnsupported } from './support.ts';

const cwd = createSuiteDirectory();
const sources = join(import.meta.dirname, 'testing');

function identifyReports(log: string): string[] {
  const system = { traits: createTraits(), readSourceLine: createSourceReader([sources]) };
  return findDetectorReports(splitLog(log)).map(
    (report) => classifyReport(addSources(report, system)).signature,
  );
}

const cases = [
  ['thread', 'race', 'TSAN_OPTIONS', 'data race in count `counter++;`'],
  ['address', 'free', 'ASAN_OPTIONS', 'heap-use-after-free in main `if (strcmp(argv[1], "free")'],
  ['undefined', 'overflow', 'UBSAN_OPTIONS', 'undefined behavior (signed integer overflow) in '],
] as const;

for (const compiler of ['cc', 'clang-22']) {
  const isMissing = whyMachineUnsupported() !== null || isArm64 || !isInstalled(compiler);
  describe.skipIf(isMissing)(`a program of ${compiler}`, () => {
    it.each(cases)('with -fsanitize=%s reports as on Linux', async (kind, defect, name, cause) => {
      const program = join(cwd, `${compiler}-${kind}`);
      const flags = ['-g', `-fsanitize=${kind}`, '-pthread', '-o', program];
      await execa(compiler, [join(sources, 'defects.c'), ...flags]);
      const simulate = (argument: string, environment = {}) =>
        runAlone(createNativeGuest(), 2, {
          cwd,
          command: () => [program, argument],
          environment: () => environment,
        });

      const { log } = simulate(defect);
      expect(identifyReports(log)).toEqual([expect.stringContaining(cause)]);
      const real = await execa(program, [defect], { reject: false });
      expect(identifyReports(real.stderr)[0]).toBe(identifyReports(log)[0]);
      expect(simulate(defect).log).toBe(log);
      expect(log).not.toContain('the simulator lacks');
      expect(simulate(defect, { [name]: 'halt_on_error=1:exitcode=42' }).code).toBe(42);
      const correct = simulate('none');
      expect([correct.code, splitLog(correct.log.trim())]).toEqual([0, ['t']]);
    });
  });
}
