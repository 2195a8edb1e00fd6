// @module-tag gate
import { cpSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { addSecret, forgetSecrets } from '../../core/secrets/mask.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import raft from '../../examples/go-raft/kv.system.ts';
import { defineSystem, http, run, trySystem } from '../../index.ts';
import { TimelineRecorder } from '../shared/explain/timeline-recorder.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createRunDocument } from '../../reports/run-document.ts';

const root = join(import.meta.dirname, '../..');
const example = join(root, 'examples/go-raft');
const store = createSuiteDirectory();
const common = {
  world: 'sim',
  time: '4s',
  rate: 30,
  nemesisInterval: '500ms',
  seed: 1,
  date: '2027-01-15',
  store,
} as const;

function defineStore(program: string, behavior: string) {
  return defineSystem({
    name: program,
    go: '.',
    cwd: join(root, 'worlds/simulator/go/testing', program),
    nodes: 1,
    fixedPorts: true,
    recoveryTimeoutMs: 35_000,
    command: (node) => [node.program, behavior],
    client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),
  });
}

describe.skipIf(!isLinux() || !isInstalled('go'))('the run of a simulated program', () => {
  it('is not changed by its recording, a comment or a println', async () => {
    // Messages are lost only if the partition meets connections that are in use.
    const nemesis = [
      { at: '300ms', for: '800ms', fault: 'partition:isolate-leader' },
      { at: '1500ms', for: '1500ms', fault: 'ambush:isolate' },
      { at: '3200ms', for: '500ms', fault: 'kill:leader' },
    ];
    const { nemesisInterval: _, ...options } = { ...common, nemesis };
    const { plan, parts } = await createRunRequest({
      ...options,
      system: { ...raft, cwd: example },
    });
    const stalling = {
      ...plan,
      conditions: { ...plan.conditions!, goroutines: { stallingLocks: 0.5, maxStallMs: 20 } },
    };
    const { execution } = await simulate(stalling, { parts });
    const trace = new TimelineRecorder({ atNs: 0, node: undefined, values: [] });
    expect((await simulate(stalling, { parts, trace })).execution.facts).toEqual(execution.facts);

    const messages = Map.groupBy(
      trace.finish().filter(({ id, kind }) => id !== undefined && kind !== 'part'),
      ({ id }) => id,
    );
    const fates = new Set(
      [...messages.values()].map((events) => events.map(({ kind }) => kind).join()),
    );
    expect(fates).toEqual(new Set(['send,receive', 'send,held,receive', 'lost', 'lost,held']));
    const endings = trace
      .finish()
      .flatMap(({ kind, text }) =>
        kind === 'close' ? text.replace(/^tcp \d+>\d+ to n\d: /, '') : [],
      );
    expect(endings).toEqual(
      expect.arrayContaining(['closed (FIN)', 'closed by the peer', 'reset (RST)', 'refused']),
    );

    const cwd = join(store, 'edited');
    cpSync(example, cwd, { recursive: true });
    const source = readFileSync(join(cwd, 'raft.go'), 'utf8');
    writeFileSync(
      join(cwd, 'raft.go'),
      source.replaceAll('r.Lock()', '// A comment.\nprintln("term", r.Term)\n$&'),
    );
    const edited = await createRunRequest({ ...options, system: { ...raft, cwd } });
    const again = (await simulate(stalling, edited)).execution;
    expect(again.facts.checksum).not.toBe(execution.facts.checksum);
    expect([...again.history.events()]).toEqual([...execution.history.events()]);
  });

  it('reports the power loss before a crash, and saves the damaged files', async () => {
    const options = { ...common, system: defineStore('durable', 'strict'), nemesis: 'power:all' };
    const { plan, parts } = await createRunRequest(options);
    // The second run must match even if a secret occurs in the checksum.
    addSecret((await simulate(plan, { parts })).execution.facts.checksum as string);
    onTestFinished(forgetSecrets);
    const result = await run(options);
    const summary = formatWhole(createRunDocument(result.run));
    expect(summary).toMatch(
      /n1 lost power;[^]*? +- \/data\/[^]*✗.* n1 exited with code 2[^]*\ndebug +dtest replay \S+ --debug n1@/,
    );
    expect(summary).toMatch(
      /was not durable when the power\s+failed:\n +main\.\S+ \(\S+main\.go:\d+\)/,
    );
    const timeline = readFileSync(join(result.path, 'timeline.log'), 'utf8');
    const [, seconds, path] = /(\S+) n1 log +- \| panic: (\S+) is damaged/.exec(timeline)!;
    expect(Number(seconds)).toBeCloseTo(result.witness!.atNs! / 1e9, 5);
    const [, logged] = /(\S+) \| panic/.exec(
      readFileSync(join(result.path, 'nodes/n1/node.log'), 'utf8'),
    )!;
    expect(Number(logged)).toBeCloseTo(Number(seconds), 5);
    const { size } = statSync(join(result.dataPath!, 'n1', path!));
    expect(timeline).toContain(`write   - ${path}, 16 bytes at 0 | `);
    expect(timeline).toContain(`damage  - ${path} has ${size} bytes instead of 16, and lost this`);
    const beforeDamage = timeline.slice(0, timeline.indexOf(`damage  - ${path}`)).split('\n');
    const tornWrite = beforeDamage.findLast((line) => line.includes(`write   - ${path}`))!;
    const leadSeconds =
      Number.parseFloat(tornWrite) - Number(/--debug n1@(\S+)s/.exec(summary)![1]);
    expect(leadSeconds).toBeGreaterThan(0);
    expect(leadSeconds).toBeLessThan(0.003);
  });

  it('announces its build in `try`', async () => {
    const notes: string[] = [];
    const system = defineStore('durable', 'strict');
    await trySystem({ system, world: 'sim', onNote: (line) => notes.push(line) });
    expect(notes).toContain('building . with go');
  });

  it('shows where it hangs', async () => {
    const result = await run({
      ...common,
      system: defineStore('threads', 'deadlock'),
      nemesis: 'ambush:stall',
      rate: 100,
    });
    expect(formatWhole(createRunDocument(result.run))).toMatch(
      /- n1 ×\d+: \S+main\.go:\d+ \(main\.\S+\)\s+waits\s+in\s+sync\.Mutex\.Lock/,
    );
  });
});
