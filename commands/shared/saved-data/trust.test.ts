import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../core/run/run.ts';
import { markAsLocal } from '../../../results/local-mark.ts';
import { createSettingSpecs } from '../../../systems/custom/settings.ts';
import { bundledSystems, systems } from '../../../systems/index.ts';
import { getBundledParts, resolveParts } from '../../../plan/registry/parts.ts';
import { defaultRunOptions } from '../../../plan/options.ts';
import { createPlan } from '../../../plan/plan.ts';
import { admitSystem, assertValuesTrusted, findOrigin, queueOrigin } from './trust.ts';

const start = process.cwd();
let root = '';
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-trust-')));
});
afterEach(() => {
  process.chdir(start);
  rmSync(root, { recursive: true });
});

function write(path: string, content = 'export default {};'): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
}

function git(...args: readonly string[]): void {
  execFileSync('git', args, { cwd: join(root, 'app'), stdio: 'ignore' });
}

/** Creates the project `app`, whose only file of its own is `test/own.ts`. */
function createProject(kind: 'repository' | 'package'): void {
  write('app/package.json', '{}');
  write('app/test/own.ts');
  if (kind === 'package') return;
  git('init');
  git('add', '.');
}

/** Opens a run that names a system, and returns the file that may be loaded, relative to `root`. */
function admit(saved: string, { run = 'app/store/name/time', cwd = 'app' } = {}): string {
  write(`${run}/test.json`, '{}');
  process.chdir(join(root, cwd));
  return admitSystem(saved, findOrigin([join(root, run)], 'test.json')).slice(root.length + 1);
}

describe.for(['repository', 'package'] as const)('in a %s', (kind) => {
  beforeEach(() => createProject(kind));

  it.for(['test/own.ts', '/home/ci/app/test/own.ts', '../../test/own.ts'])(
    'a downloaded run may use the file %s of the project',
    (saved) => {
      expect(admit(saved)).toBe('app/test/own.ts');
      expect(admit(saved, { run: 'downloads/run', cwd: 'app/test' })).toBe('app/test/own.ts');
    },
  );

  it.for([
    ['in the run', 'app/store/name/time/evil.ts', {}],
    ['beside the run', 'app/store/evil.ts', {}],
    ['in the downloaded directory', 'app/zip/evil.ts', { run: 'app/zip/store/name/time' }],
    ['unpacked with the run at the top', 'app/evil.ts', { run: 'app/name/time' }],
    ['in a download outside', 'zip/evil.ts', { run: 'zip/store/name/time' }],
    ['of a dependency', 'app/node_modules/tool/evil.ts', {}],
    ['in the working directory', 'app/zip/evil.ts', { run: 'app/zip/store/a/b', cwd: 'app/zip' }],
    ['in a download that is no project', 'zip/evil.ts', { run: 'zip/store/a/b', cwd: 'zip' }],
  ] as const)('a file %s is not loaded', ([, file, places]) => {
    write(file);
    const inProject = file.replace(/^\w+\//, '');
    for (const saved of [join(root, file), `../${file}`, inProject, `test/../${inProject}`]) {
      expect(() => admit(`${saved.startsWith('/') ? '' : './'}${saved}`, places)).toThrow(
        '--system',
      );
    }
  });

  it('a run that poses as a project, and is the working directory, supplies no file', () => {
    write('run/package.json', '{}');
    write('run/test/evil.ts');
    expect(() => admit('test/evil.ts', { run: 'run', cwd: 'run' })).toThrow('--system');
  });

  it('a link counts as its target', () => {
    write('app/store/evil.ts');
    symlinkSync('../store/evil.ts', join(root, 'app/test/link.ts'));
    symlinkSync('../test/own.ts', join(root, 'app/store/link.ts'));
    expect(() => admit('test/link.ts')).toThrow('--system');
    expect(admit('store/link.ts')).toBe('app/test/own.ts');
  });

  it('a script that defines no system is not imported', () => {
    write('app/test/own.ts', 'await dropDatabase();');
    expect(() => admit('test/own.ts')).toThrow('--system');
  });
});

it('a file that Git does not track is not loaded, wherever it is', () => {
  createProject('repository');
  write('app/test/evil.ts');
  expect(() => admit('test/evil.ts')).toThrow('--system');
});

it("asking Git runs no program from the repository's configuration", () => {
  createProject('repository');
  git('config', 'core.fsmonitor', 'touch ran');
  expect(admit('test/own.ts')).toBe('app/test/own.ts');
  expect(existsSync(join(root, 'app/ran'))).toBe(false);
});

it('a saved command is trusted only until its file is copied or edited', async () => {
  const command = 'maelstrom:./node.py';
  const open = (run: string) => () =>
    admitSystem(command, findOrigin([join(root, run)], 'test.json'));
  write('run/test.json', '{}');
  await markAsLocal(join(root, 'run'), 'test.json');
  expect(open('run')()).toBe(command);
  cpSync(join(root, 'run'), join(root, 'copy'), { recursive: true, preserveTimestamps: true });
  expect(open('copy')).toThrow(`add --system ${command}`);
  write('run/test.json', '[]');
  expect(open('run')).toThrow(`add --system ${command}`);
});

describe('the values of a plan from elsewhere', () => {
  const trust = { origin: queueOrigin, trustValues: false };
  const parts = getBundledParts('register', 'raft');
  const plan = createPlan(parts, 'sim', { ...defaultRunOptions, nemesis: 'all', seed: 1 });
  const fault = { atMs: 0, durationMs: 1, kind: 'corrupt', variant: 'one', draw: 0 };
  const injected = { ...fault, targets: ['n1'], summary: 'n1 (leader) cut off' };

  it('are accepted as dtest plans them', () => {
    const faults = [...plan.faults, { ...fault, fault: { ...injected, data: { bits: 1 } } }];
    expect(() => assertValuesTrusted({ ...plan, faults }, parts.system, trust)).not.toThrow();
  });

  it('are accepted as a wide swarm chooses them for any bundled system', () => {
    for (const system of Object.values(bundledSystems)) {
      const own = resolveParts(undefined, system);
      for (let seed = 1; seed <= 10; seed++) {
        const options = { ...defaultRunOptions, nemesis: 'all', swarm: 'wide', seed } as const;
        const drawn = createPlan(own, 'sim', options);
        expect(() => assertValuesTrusted(drawn, own.system, trust)).not.toThrow();
      }
    }
  });

  it('need --trust-values for a text setting that differs from its default', () => {
    const settings = createSettingSpecs({ name: 'service', settings: { program: './server' } });
    const check = (program: string) => () =>
      assertValuesTrusted({ ...plan, settings: { program } }, { ...parts.system, settings }, trust);
    expect(check('./server')).not.toThrow();
    expect(check('reboot')).toThrow('program="reboot"');
  });

  it.for<readonly [string, object]>([
    ['an image', { upgrade: { image: 'evil' } }],
    ['an undeclared setting', { settings: { program: 'evil' } }],
    ['a setting of an upgrade', { upgrade: { settings: { maxBatch: '1; evil' } } }],
    ['a path in a fault', { faults: [{ ...fault, file: '../../evil' }] }],
    ["a fault's data", { faults: [{ ...fault, fault: { ...injected, data: { '`evil`': 1 } } }] }],
    ['an option as a key', { operations: [{ op: 'read', key: 'a --exec evil' }] }],
    ['text in place of a number', { timeoutMs: '$(evil)' }],
    ['a field that is not known yet', { future: ['a\nevil'] }],
  ])('need --trust-values for %s', ([, change]) => {
    const changed: Plan = { ...plan, ...change };
    expect(() => assertValuesTrusted(changed, parts.system, trust)).toThrow(/evil.*--trust-values/);
    const accepted = { ...trust, trustValues: true };
    expect(() => assertValuesTrusted(changed, parts.system, accepted)).not.toThrow();
  });

  it('put no command into any setting of a bundled system', () => {
    for (const system of Object.values(systems)) {
      for (const { name, default: usual } of system.settings) {
        const prefix = typeof usual === 'string' ? usual : '1';
        for (const value of [`${prefix};evil`, `${prefix},$(evil)`, `${prefix}\nevil`]) {
          const changed = { ...plan, settings: { [name]: value } };
          expect(() => assertValuesTrusted(changed, system, trust), name).toThrow('--trust-values');
        }
      }
    }
  });
});
