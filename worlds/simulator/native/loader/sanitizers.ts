// cspell:ignore LSAN
import { fromName } from '../../linux/abi.ts';
import { refuse } from '../../linux/errors.ts';
import { processor } from '../processors.ts';
import type { ElfExecutable } from './executable.ts';

const leakOptions = 'LSAN_OPTIONS=';

/** Returns the variables with which a program's sanitizer works in the simulator, or refuses the program. */
export function prepareSanitizer(
  { program: { file, binary } }: ElfExecutable,
  environment: readonly string[],
): readonly string[] {
  // On arm64, it accepts no memory near the addresses of guest/guest.h.
  if (binary.hasThreadSanitizer && processor.platformName !== 'x86_64')
    refuse(`ThreadSanitizer on ${processor.platformName} (${fromName(file.getPath())})`);
  if (!binary.hasLeakSanitizer) return environment;
  // The search for leaks stops the threads with ptrace. These options are read after AddressSanitizer's.
  const given = environment.find((variable) => variable.startsWith(leakOptions));
  const others = environment.filter((variable) => variable !== given);
  return [...others, `${given ?? leakOptions}:detect_leaks=0`];
}
