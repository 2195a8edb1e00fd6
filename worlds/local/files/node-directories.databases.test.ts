import { existsSync, mkdtempDisposableSync, readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { containsPath } from '../../../core/host/contains-path.ts';
import { mysql, postgres } from '../../../systems/databases/roles.ts';
import { startProxiedCluster } from '../../statements/testing/cluster.ts';

it.for([
  ['postgres', postgres, 'PG_VERSION'],
  ['mysql', mysql, 'app'],
] as const)(
  '%s() keeps its data outside the project, and leaves nothing behind',
  async ([, role, file]) => {
    using work = mkdtempDisposableSync(join(tmpdir(), 'dtest-project-'));
    let directory: string;
    {
      await using _ = await startProxiedCluster({ db: role() }, { workDir: work.path });
      directory = realpathSync(join(work.path, 'n1'));
      expect(containsPath(realpathSync(work.path), directory)).toBe(false);
      expect(readdirSync(join(directory, 'data/data'))).toContain(file);
    }
    expect(existsSync(directory)).toBe(false);
    expect(readdirSync(work.path)).toEqual([]);
  },
);
