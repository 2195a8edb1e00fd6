import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { execa } from 'execa';
import { acceptance } from '../testing/acceptance.ts';

/** Processes whose arguments or directory name the run's work directory. */
acceptance('local', async (path) => {
  const { stdout } = await execa('ps', ['-eo', 'pid,args']);
  return stdout.split('\n').filter((line) => line.includes(`-${basename(realpathSync(path))}/`));
});
