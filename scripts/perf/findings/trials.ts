import { absentFindings } from '../../../systems/databases/findings/absent.ts';
import { databaseFindings } from '../../../systems/databases/findings/index.ts';
import { knownToFail, soaks } from './soaks.ts';
import { unshownFindings } from './unshown.ts';

/** A command to repeat, with its expected verdict. */
export interface Trial {
  /** `KIND/NAME`, which `--only` is matched against. */
  readonly name: string;
  /** Arguments of `dtest run`. */
  readonly commandLine: string;
  readonly expected: 'valid' | 'invalid';
  /** Whether either verdict is acceptable. */
  readonly isOpen?: boolean;
}

export const trials: readonly Trial[] = [
  ...databaseFindings.flatMap(({ name, run, trigger, cure }): Trial[] => [
    { name: `flaw/${name}`, commandLine: `${run} ${trigger}`, expected: 'invalid' },
    ...(cure === undefined ? [] : [validTrial(`cure/${name}`, `${run} ${cure}`)]),
  ]),
  ...absentFindings.map(({ name, run }) => validTrial(`absent/${name}`, run)),
  ...unshownFindings.flatMap(({ name, run }) =>
    run === undefined ? [] : { ...validTrial(`unshown/${name}`, run), isOpen: true },
  ),
  ...Object.entries(soaks).map(([name, run]) => ({
    ...validTrial(`soak/${name}`, run),
    isOpen: name in knownToFail,
  })),
];

function validTrial(name: string, commandLine: string): Trial {
  return { name, commandLine, expected: 'valid' };
}
