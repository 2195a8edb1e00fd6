// One passing and one failing command line for each command that has no verdict.
// `utilities.long.test.ts` runs them, and `contract.long.test.ts` has the other commands.
import { exitCodes } from '../../core/verdict/exit-codes.ts';

interface Cases {
  /** `QUEUE` stands for the URL of a Redis server. */
  readonly passing: readonly [args: string, output: RegExp];
  readonly failing: readonly [args: string, output: RegExp, exitCode: number];
}

export const utilities = {
  clean: {
    passing: ['--leave-kept', /^not checked: docker/m],
    failing: ['--context=', /expected --context to name a kubectl context/, exitCodes.badInput],
  },
  completion: {
    passing: ['bash', /^complete /m],
    failing: ['cmd', /one of: bash/, exitCodes.badInput],
  },
  doctor: {
    passing: ['', /Node\.js/],
    failing: ['--context absent', /absent|kubectl/, exitCodes.error],
  },
  init: {
    passing: ['', /dtest\.system\./],
    failing: ['--manifest absent.yaml', /absent\.yaml/, exitCodes.badInput],
  },
  list: {
    passing: ['checkers', /linearizable/],
    failing: ['checker-', /did you mean "checkers"/, exitCodes.badInput],
  },
  worker: {
    passing: ['--queue QUEUE --workers 1 --idle 1ms', /^0 runs$/m],
    failing: ['', /expected --queue with the URL of a Redis server/, exitCodes.badInput],
  },
} as const satisfies Record<string, Cases>;
