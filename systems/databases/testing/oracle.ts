// Oracle's MySQL and its client library, as `.ci/conda` installs them.
// cspell:ignore mysqlclient
import { existsSync } from 'node:fs';
import type { RoleDefinition } from '../../custom/definition.ts';
import { mysql } from '../roles.ts';

const prefix = '/opt/dtest-ci';

/** A Python whose MySQL driver links Oracle's client library. */
export const oraclePython = `${prefix}/mysqlclient/bin/python`;

export function defineOracleMysql(): RoleDefinition {
  const directory = `${prefix}/mysql-server/bin`;
  if (!existsSync(directory)) throw new Error(`expected MySQL in ${directory}; run .ci/conda`);
  return { ...mysql(), env: { PATH: `${directory}:${process.env.PATH}` } };
}
