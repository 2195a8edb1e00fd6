import Docker from 'dockerode';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { withAbortSignal } from '../engine.ts';
import { startRegistry } from '../testing/registry.ts';
import { buildImage, imageId, pullImage } from './pull-and-build.ts';
import { ensureImages } from './index.ts';

const docker = new Docker();

describe('the images of dtest', () => {
  it('are built once and then reused silently', async () => {
    const first = await ensureImages(docker, { kind: 'bundled' }, () => undefined);
    const lines: string[] = [];
    expect(await ensureImages(docker, { kind: 'bundled' }, (line) => lines.push(line))).toEqual(
      first,
    );
    expect(lines).toEqual([]);
  });

  it('can serve as the user’s image without a registry', async () => {
    const { helper } = await ensureImages(docker, { kind: 'bundled' }, () => undefined);
    const spec = { kind: 'registry', reference: helper.reference } as const;
    expect((await ensureImages(docker, spec, () => undefined)).system).toEqual(helper);
  });
});

describe('a public image', () => {
  it('is pulled if it is missing, and then reused', async () => {
    await using registry = await startRegistry();
    const spec = { kind: 'registry', reference: registry.reference } as const;
    const lines: string[] = [];
    const { system } = await ensureImages(docker, spec, (line) => lines.push(line));
    try {
      expect(lines[0]).toBe(`pulling image ${registry.reference} …`);
      expect(system).toEqual({
        reference: registry.reference,
        id: await imageId(docker, registry.reference),
      });
      lines.length = 0;
      expect((await ensureImages(docker, spec, (line) => lines.push(line))).system).toEqual(system);
      expect(lines).toEqual([]);
    } finally {
      await docker.getImage(registry.reference).remove();
    }
  });

  it('that the registry does not have is reported by name', async () => {
    await using registry = await startRegistry();
    const reference = registry.reference.replace('image:1', 'other:1');
    const pulling = ensureImages(docker, { kind: 'registry', reference }, () => undefined);
    await expect(pulling).rejects.toThrow(`Expected the image ${reference}`);
  });

  it("is replaced by Debian's packages if it cannot be had, and the run says why", async () => {
    await using registry = await startRegistry();
    const reference = registry.reference.replace('image:1', 'other:1');
    const spec = { kind: 'registry', reference, packages: ['redis-server'] } as const;
    const lines: string[] = [];
    const { system } = await ensureImages(docker, spec, (line) => lines.push(line));
    expect(system.reference).toMatch(/^dtest\/redis-server:/);
    expect(system.fallback).toContain(`instead of ${reference}, because `);
    expect(lines).toContain(system.fallback);
  });

  it('is pulled from a registry that takes 11 s to respond', async () => {
    await using registry = await startRegistry({ delayMs: 11_000 });
    const { reference } = registry;
    const { system } = await ensureImages(docker, { kind: 'registry', reference }, () => undefined);
    await docker.getImage(reference).remove();
    expect(system.reference).toBe(reference);
  });
});

describe('a private image', () => {
  const login = 'ada:s3cr3t:with>colon?';
  let config = '';
  beforeEach(() => {
    config = mkdtempSync(join(tmpdir(), 'dtest-login-'));
    vi.stubEnv('DOCKER_CONFIG', config);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(config, { recursive: true });
  });
  const logIn = (reference: string, as: string): void => {
    const auths = { [reference.split('/')[0]!]: { auth: btoa(as) } };
    writeFileSync(join(config, 'config.json'), JSON.stringify({ auths }));
  };

  it('is pulled only with the right login, and errors do not reveal a wrong one', async () => {
    await using registry = await startRegistry({ login });
    const { reference } = registry;
    await expect(pullImage(docker, reference)).rejects.toThrow(
      /has no login for 127.0.0.1:\d+; if one is needed, run docker login 127/,
    );

    logIn(reference, 'ada:expired-password');
    const error: unknown = await pullImage(docker, reference).catch((cause: unknown) => cause);
    expect(String(error)).toContain('config.json was sent; if it has expired, run docker login');
    expect(inspect(error, { depth: null })).not.toContain('expired-password');

    logIn(reference, login);
    await pullImage(docker, reference);
    await expect(docker.getImage(reference).remove()).resolves.toBeDefined();
  });
});

describe('a build', () => {
  const tag = 'dtest/test-build:1';
  afterEach(async () => {
    if ((await imageId(docker, tag)) !== undefined) await docker.getImage(tag).remove();
  });
  const build = async (recipe: string) => {
    const { helper } = await ensureImages(docker, { kind: 'bundled' }, () => undefined);
    const files = [{ path: 'folder/file', content: Buffer.from('content') }];
    await buildImage(docker, { tag, recipe, base: helper.reference, files });
  };

  it('creates an image from the files', async () => {
    await build('ARG BASE\nFROM ${BASE}\nCOPY folder /folder\nRUN grep content /folder/file');
    expect(await imageId(docker, tag)).toMatch(/^sha256:/);
  });

  it("uses the proxies of the user's Docker client", async () => {
    const config = mkdtempSync(join(tmpdir(), 'dtest-proxies-'));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(config, { recursive: true });
    });
    const proxies = { default: { httpProxy: 'http://127.0.0.1:9' } };
    writeFileSync(join(config, 'config.json'), JSON.stringify({ proxies }));
    vi.stubEnv('DOCKER_CONFIG', config);
    const building = build('ARG BASE\nFROM ${BASE}\nRUN echo "through $http_proxy"; exit 1');
    await expect(building).rejects.toThrow('through http://127.0.0.1:9');
  });

  it('is canceled by the abort signal of its client', async () => {
    const { helper } = await ensureImages(docker, { kind: 'host' }, () => undefined);
    const isBuilding = async () =>
      (await docker.listContainers()).some(({ Command }) => Command.includes('sleep 4321'));
    const interrupt = new AbortController();
    const recipe = 'ARG BASE\nFROM ${BASE}\nRUN sleep 4321';
    const request = { tag, recipe, base: helper.reference, files: [] };
    const building = buildImage(withAbortSignal(docker, interrupt.signal), request);
    await eventually('the step to run', isBuilding);
    interrupt.abort();
    await expect(building).rejects.toThrow('aborted');
    await eventually('the step to end', async () => !(await isBuilding()));
  });

  it('that fails rejects with the end of its output, and leaves no container', async () => {
    const containers = async () =>
      (await docker.listContainers({ all: true })).filter(({ Command }) => Command.includes('woe'));
    const recipe = 'ARG BASE\nFROM ${BASE}\nRUN echo woe is me; exit 7';
    await expect(build(recipe)).rejects.toThrow(
      /building dtest\/test-build:1 failed: .*7.*woe is me/s,
    );
    expect(await imageId(docker, tag)).toBeUndefined();
    expect(await containers()).toEqual([]);
  });
});
