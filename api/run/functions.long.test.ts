import { afterEach, describe, expect, it, vi } from 'vitest';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { createStoreProject } from '../testing/simulated-clients.ts';

const project = createStoreProject();

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(whyMachineUnsupported() !== null)('a simulated client of functions', () => {
  it('may use fetch, timers, random numbers and a variable of `setup`, and its seed repeats', async () => {
    vi.stubEnv('STORE_USER', 'ann');
    vi.stubEnv('UNRELATED', '1');
    const system = project.writeSystem(
      `import { setTimeout as sleep } from 'node:timers/promises';
      import { DefiniteFailure } from 'dtest';
      let token: string | undefined;`,
      `settings: { mode: ['fast'] },
      setup: () => void (token = process.env.STORE_USER + crypto.randomUUID()),
      client: {
        open: ({ settings }) => settings.mode.length,
        read: get,
        async write(args, node) {
          node.record(token, Buffer.from('sent'));
          if (args.value === 2) throw new DefiniteFailure('not this one');
          await sleep(20 * Math.random());
          return put(args, node);
        },
      },`,
    );
    const { valid, reason, events, facts } = await project.simulateTwice({
      system,
      nemesis: 'kill',
      time: '5s',
    });
    expect(valid, reason).toBe('valid');
    const raw = { request: expect.stringMatching(/^ann\w{8}-/) as string, response: 'sent' };
    expect(events).toContainEqual(
      expect.objectContaining({ phase: 'fail', error: 'not this one', raw }),
    );
    expect(facts.launchInputs).toHaveProperty('STORE_USER');
    expect(facts.launchInputs).not.toHaveProperty('UNRELATED');
  });

  it('is blamed for its own mistake, whose line is in the verdict and in its log', async () => {
    const system = project.writeSystem(
      `const parse = (): unknown => JSON.parse('not JSON');
      import { secret } from 'dtest';
      let writes = 0;`,
      `recoveryTimeoutMs: 3000,
      setup: () => console.log('the key is', secret(crypto.randomUUID())),
      client: {
        read: (args, node) => (writes > 5 ? parse() : get(args, node)),
        write: (args, node) => (++writes, put(args, node)),
      },`,
    );
    const { valid, reason, read } = await project.run({ system });
    expect(valid).toBe('unknown');
    expect(reason).toMatch(
      /^operations kept failing because the client threw SyntaxError at \d+\.system\.ts:6:/,
    );
    expect(read('client.log')).toContain('| the key is ***\n');
    expect(read('client.log')).toMatch(/at parse \(file:.*\.system\.ts:6:35\)/);
  });
});
