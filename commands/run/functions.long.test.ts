// @module-tag gate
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
});
