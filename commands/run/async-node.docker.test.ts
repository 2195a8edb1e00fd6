import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { importInstalled } from '../../cli/testing/installation.ts';

const { run } = await importInstalled();

const store = createSuiteDirectory();

it('an async node has its connections and files in containers', async () => {
  const system = join(
    import.meta.dirname,
    '../../systems/bundled/async-node/testing/relay.node.js',
  );
  const options = { world: 'docker', nodes: 2, time: '1s', rate: 30, nemesis: 'none' } as const;
  const { valid, reason } = await run({ system, store, ...options });
  expect(valid, reason).toBe('valid');
});
