import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Results } from '../core/run.ts';
import { type OrdinaryUser, ordinaryUser } from './testing/ordinary-user.ts';
import { repositoryIn, tarballIn } from './testing/packed.ts';

const root = join(import.meta.dirname, '..');
const base = mkdtempSync(join(tmpdir(), 'dtest für alle '));
chmodSync(base, 0o755);
let user: OrdinaryUser;
let tarball = '';

beforeAll(async () => {
  user = await ordinaryUser(base);
  tarball = await tarballIn(base);
});

afterAll(async () => {
  await user.remove();
  rmSync(base, { recursive: true });
});

/** An empty folder of the user's. */
async function emptyFolder(name: string): Promise<string> {
  const folder = join(base, name);
  mkdirSync(folder);
  await user.owns(folder);
  return folder;
}

async function install(folder: string, ...words: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await user.run('npm', ['install', ...words], { cwd: folder });
  expect(exitCode, stderr).toBe(0);
}

/** Without fonts of the system, text is there only if the package brings its own. */
const npx = (cwd: string, ...words: readonly string[]) =>
  user.run('npx', ['--no-install', 'dtest', ...words], {
    cwd,
    env: { DISABLE_SYSTEM_FONTS_LOAD: '1' },
  });

/** Dark pixels in the title's region of a chart. */
async function inkInTitle(path: string): Promise<number> {
  const { createCanvas, loadImage } = await import('canvas');
  const image = await loadImage(path);
  const context = createCanvas(image.width, image.height).getContext('2d');
  context.drawImage(image, 0, 0);
  const { data } = context.getImageData(0, 0, 1200, 68);
  return data.filter((value, at) => at % 4 === 0 && value < 128).length;
}

interface Lockfile {
  readonly packages: Readonly<Record<string, { readonly hasInstallScript?: boolean }>>;
}

const ways: Readonly<Record<string, () => Promise<readonly string[]>>> = {
  'the tarball': () => Promise.resolve([tarball]),
  'a git URL': async () => {
    const { path, url } = await repositoryIn(base);
    await user.owns(path);
    return ['--allow-git=root', url];
  },
};

describe.each(Object.entries(ways))('installed from %s', (way, words) => {
  let folder = '';
  beforeAll(async () => {
    folder = await emptyFolder(way);
    await install(folder, ...(await words()));
  });

  it('dtest is three packages without install scripts, and less than 50 MB', async () => {
    const lockfile = readFileSync(join(folder, 'node_modules/.package-lock.json'), 'utf8');
    const { packages } = JSON.parse(lockfile) as Lockfile;
    expect(Object.keys(packages).length).toBe(3);
    expect(Object.values(packages).filter((each) => each.hasInstallScript === true)).toEqual([]);
    const { stdout } = await execa('du', ['-sk', join(folder, 'node_modules')]);
    expect(Number.parseInt(stdout, 10)).toBeLessThan(50_000);
  });

  it('dtest runs a cluster, judges it and draws charts with text in them', async () => {
    const words = [
      '-w',
      'local',
      '-n',
      '3',
      '-t',
      '5s',
      '--nemesis',
      'partition:isolate-leader',
      '--json',
    ];
    const { stdout } = await npx(folder, 'run', 'register', ...words, '--nemesis-interval', '2s');
    const json = JSON.parse(stdout) as Results & { path: string };
    expect(json.valid, json.reason).toBe('valid');
    const charts = join(folder, json.path, 'charts');
    expect(await inkInTitle(join(charts, 'latency-raw.png'))).toBeGreaterThan(1000);
    // Checks in worker threads, which must find their own file.
    const check = await npx(folder, 'check', json.path, '--threads', '2');
    expect(check.stdout).toMatch(/^VALID/);
  });

  it('a program gets its types, and is told of wrong ones', async () => {
    const program = `import { defineConfig, defineModel } from 'dtest';
export const config = defineConfig({ nodes: 3 });
// @ts-expect-error There is no such flag.
export const wrong = defineConfig({ nodse: 3 });
export const model: ReturnType<typeof defineModel> | undefined = undefined;
`;
    writeFileSync(join(folder, 'program.ts'), program);
    const flags = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2024'];
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const compile = [tsc, ...flags, 'program.ts'];
    const { stdout } = await execa(process.execPath, compile, { cwd: folder, reject: false });
    expect(stdout).toBe('');
  });
});

describe('installed without what is optional', () => {
  it('dtest runs, and says that it drew no pictures', async () => {
    const folder = await emptyFolder('no pictures');
    await install(folder, '--omit=optional', tarball);
    const run = await npx(folder, 'run', 'register', '-w', 'sim', '-t', '5s', '--seed', '1');
    expect(run.exitCode, run.stderr).toBe(0);
    expect(run.stdout).toContain('the report "charts" could not be drawn');
    expect(readFileSync(join(folder, 'store/latest/report.html'), 'utf8')).toContain('<canvas>');
  });
});

describe('where Node.js is too old', () => {
  const platform = `${process.platform}-${process.arch}`;

  it.runIf(platform === 'linux-x64').each(['0.12.18', '8.16.2', '20.20.2'])(
    'dtest says so in a line on %s, and ends with 255',
    async (version) => {
      const folder = await emptyFolder(`node ${version}`);
      await install(folder, `node-${platform}@${version}`);
      cpSync(join(root, 'bin'), join(folder, 'bin'), { recursive: true });
      const node = join(folder, `node_modules/node-${platform}/bin/node`);
      const ended = await user.run(node, [join(folder, 'bin/dtest.js'), 'run'], { cwd: folder });
      const says = `dtest: expected Node.js 24 or newer, got ${version};`;
      expect(ended).toMatchObject({ exitCode: 255, stdout: '' });
      expect(ended.stderr).toMatch(new RegExp(`^${says}[^\\n]+$`));
    },
  );
});
