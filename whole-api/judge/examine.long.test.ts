import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign, defineSystem, run, trySystem } from '../../index.ts';
import { findNamespaceSupport } from '../../worlds/local/network-mode.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { defineTickets } from '../testing/tickets.system.ts';

const store = createSuiteDirectory();
const directory = join(import.meta.dirname, '../testing');
const description = join(directory, 'tickets.yaml');

function simulate(system: ReturnType<typeof defineTickets>, nemesis: string, seed = 1) {
  return run({ system, store, world: 'sim', nemesis, seed, time: '16s', date: '2027-01-15' });
}

/** Resolves with the first of a few runs that fails. */
async function findFailure(bug: string, nemesis: string) {
  for (let seed = 1; ; seed++) {
    const result = await simulate(defineTickets([bug]), nemesis, seed);
    if (result.valid === 'invalid' || seed === 8) return result;
  }
}

describe.skipIf(whyMachineUnsupported() !== null)('the workload api in the simulator', () => {
  it.for(['default', 'ambush:power'])('passes a correct service with noise: %s', async (faults) => {
    const { run: saved } = await simulate(
      defineTickets(['none'], faults === 'default' ? { accept: [] } : {}),
      faults,
    );
    expect(saved.results).toMatchObject({ valid: 'valid' });
  });

  it('shrinks what a restart changes to one write, and says how to allow it', async () => {
    const { run: saved } = await findFailure('flag', 'kill:all');
    expect(saved.results.reason).toContain('urgent was true, and became false');
    const { requests = [], declaration = '' } = saved.results.causes?.[0]?.reproduction ?? {};
    expect(requests).toEqual([
      expect.stringMatching(/^POST \/tickets .*"urgent":true/),
      '(n1 stopped)',
      expect.stringMatching(/^GET \/tickets/),
    ]);
    expect(saved.results.causes?.[0]?.reproduction?.commands).toEqual([
      expect.stringMatching(
        /^curl -X POST http:\/\/NODE\/tickets -H 'content-type: application\/json' --data-raw '\{.*"urgent":true.*\}'/,
      ),
      '# n1 stopped',
      expect.stringMatching(/^curl '?http:\/\/NODE\/tickets/),
      expect.stringMatching(/^# before the fault: 200 .*"urgent":true/),
      expect.stringMatching(/^# after the fault: 200 .*"urgent":false/),
    ]);
    expect(declaration).toMatch(/^ignore: \['GET \/tickets\S* urgent'\]$/);
    const system = defineTickets(['flag'], { ignore: ['urgent'] });
    expect((await simulate(system, 'kill:all', saved.plan.seed)).valid).toBe('valid');
  });

  it('names a field instead of a hash of it, and counts both as one bug', async () => {
    const { run: saved } = await findFailure('digest', 'kill:all');
    expect(saved.results.causes?.map(({ violation }) => violation.summary)).toEqual([
      expect.stringContaining('urgent was true, and became false'),
    ]);
  });

  it('takes the description from the node, and the values from examples', async () => {
    const api = { description: 'GET /openapi.json', examples: join(directory, 'tickets.http') };
    const { run: saved } = await simulate(defineTickets(['flag'], api), 'kill:all');
    expect(saved.results.reason).toContain('urgent was true, and became false');
    const missing = defineTickets(['none'], { description: 'GET /tickets/spec' });
    await expect(simulate(missing, 'kill:all')).rejects.toHaveProperty(
      'cause.message',
      expect.stringContaining('from GET /tickets/spec, got status 404'),
    );
  });

  it('names the mildest fault that causes a loss, and keeps the read', async () => {
    const { run: saved } = await findFailure('lazy', 'power:all');
    expect(saved.results.reason).toMatch(/^a kill changed the answer of GET \/tickets/);
    expect(saved.results.causes?.[0]?.reproduction).toMatchObject({
      survived: ['stop'],
      declaration: "without: ['POST /tickets']",
    });
    expect((await simulate(defineTickets(['lazy']), 'stop:all')).valid).toBe('valid');
  });

  it('finds a renewed lifetime, although it counts down through its old value', async () => {
    const { run: saved } = await findFailure('renews', 'kill:all');
    expect(saved.results.reason).toMatch(/^a restart changed the answer .*: minutesLeft was/);
  });

  it('passes a value that returns by itself, and mentions it', async () => {
    const { run: saved } = await simulate(defineTickets(['slow']), 'kill:all');
    expect(saved.results.valid).toBe('valid');
    expect(saved.results.verdict.summary).toContain(
      'GET /tickets differed, but returned by itself',
    );
  });

  it('passes a token that a restart renews, if each minute does so too', async () => {
    const { run: saved } = await simulate(defineTickets(['token']), 'kill:all');
    expect(saved.results.valid).toBe('valid');
    expect(saved.results.verdict.summary).toContain('{ticketId} token changes by itself');
  });

  it('reports a difference to its campaign before it has confirmed it', async () => {
    const systems = join(store, 'flag.system.mts');
    const source = JSON.stringify(join(directory, 'tickets.system.ts'));
    writeFileSync(
      systems,
      `import { defineTickets } from ${source};\nexport default defineTickets(['flag']);`,
    );
    const notes: string[] = [];
    const options = { nemesis: 'kill:all', time: '16s', seeds: '1..8', workers: 1, save: 0 };
    const onNote = (line: string): void => void notes.push(line);
    const summary = await campaign({ ...options, systems, store, failFast: true, onNote });
    expect([summary.valid, summary.unconfirmed]).toEqual(['invalid', undefined]);
    expect(notes.filter((line) => line.includes('fail'))).toEqual([
      expect.stringMatching(/has an unconfirmed failure: the answer of GET \S+ differed/u),
      expect.stringContaining('urgent was true, and became false'),
    ]);
  });

  it('finds a service that only answers with errors after a restart', async () => {
    const { run: saved } = await findFailure('broken', 'kill:all');
    expect(saved.results.reason).toMatch(
      /^a restart changed .*: the status was \d+, and became 503/,
    );
  });

  it('finds a request that a crash tears', async () => {
    const { run: saved } = await findFailure('torn', 'ambush:kill');
    expect(saved.results.reason).toMatch(/^a crash within POST \/tickets .* left neither/);
  });

  it('is unknown if chance keeps the twin from being compared', async () => {
    const { run: saved } = await simulate(defineTickets(['moody']), 'kill:all');
    expect(saved.results.valid).toBe('unknown');
    expect(saved.results.reason).toMatch(
      /not tried: comparing later answers .*\(POST \/tickets had/,
    );
  });

  it('is unknown if a request shuts the service down, and names it', async () => {
    const { run: saved } = await simulate(defineTickets(['quits']), 'kill:all');
    expect(saved.results.valid).toBe('unknown');
    expect(saved.results.reason).toContain('if a request is meant to shut it down');
    expect(JSON.stringify(saved.results)).toMatch(/exited after [^"]*POST \/tickets[^"]*; if one/);
  });

  it('is unknown if no write is sent', async () => {
    const system = defineTickets(['flag'], { without: ['POST *'] });
    expect((await simulate(system, 'kill:all')).valid).toBe('unknown');
  });
});

describe.skipIf(findNamespaceSupport().tools === undefined)(
  'the workload api on real nodes',
  () => {
    it('lets no node reach a listener of this machine', async () => {
      let connections = 0;
      const listener = createServer((socket) => {
        connections++;
        socket.destroy();
      });
      onTestFinished(() => void listener.close());
      await once(listener.listen(0, '127.0.0.1'), 'listening');
      const system = defineTickets(['none', String((listener.address() as AddressInfo).port)]);
      const { findings } = await trySystem({ system, world: 'local' });
      expect(findings.at(-1)).toMatchObject({ workload: 'api', result: 'good' });
      expect(connections).toBe(0);
    });

    it('gives up a run at the time limit of its campaign', async () => {
      const system = join(directory, 'tickets.system.ts');
      const limits = { time: '60m', timeLimit: '1s' };
      const summary = await campaign({ systems: system, world: 'local', store, ...limits });
      expect(summary).toMatchObject({ valid: 'unknown', done: 0, reachedTimeLimit: true });
    });

    it('finds what a restart changes', async () => {
      const options = { world: 'local', nemesis: 'kill:all', time: '8s', settle: '200ms' } as const;
      const { run: saved } = await run({
        system: defineTickets(['flag']),
        store,
        seed: 1,
        ...options,
      });
      expect(saved.results.reason).toContain('urgent was true, and became false');
    });
  },
);

it('refuses an existing cluster', async () => {
  const system = defineSystem({ name: 'live', api: description, addresses: ['127.0.0.1:1'] });
  await expect(run({ system, store })).rejects.toThrow('expected a cluster that dtest starts');
});

it('names another world for a program without an image in Docker', async () => {
  const system = defineSystem({ name: 'plain', api: description, command: 'tickets' });
  await expect(run({ system, store, world: 'docker' })).rejects.toThrow(
    'containers need an `image` for that; use --world',
  );
});
