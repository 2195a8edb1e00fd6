import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Login, findLogin } from './login.ts';

const hub = 'https://index.docker.io/v1/';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-login-'));
  vi.stubEnv('PATH', `${directory}${delimiter}${process.env.PATH ?? ''}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function findWith(config: unknown, reference: string): Promise<Login> {
  writeFileSync(join(directory, 'config.json'), JSON.stringify(config));
  return findLogin(reference, directory);
}

function installHelper(name: string, script: string): void {
  const path = join(directory, `docker-credential-${name}`);
  writeFileSync(path, `#!/bin/sh\nserver=$(cat)\n${script}\n`, { mode: 0o755 });
}

describe('a login in config.json', () => {
  const auths = {
    [hub]: { auth: btoa('hub:a:b') },
    'registry.test:5000': { auth: btoa('port:c') },
    'https://old.test/v1/': { username: 'old', password: 'd' },
    'token.test': { auth: btoa('0000:'), identitytoken: 'e' },
    'empty.test': {},
  };

  it.each([
    ['redis:7', { serveraddress: hub, username: 'hub', password: 'a:b' }],
    ['team/app@sha256:00', { serveraddress: hub, username: 'hub', password: 'a:b' }],
    ['docker.io/team/app', { serveraddress: hub, username: 'hub', password: 'a:b' }],
    [
      'registry.test:5000/app:1',
      { serveraddress: 'registry.test:5000', username: 'port', password: 'c' },
    ],
    ['old.test/app', { serveraddress: 'old.test', username: 'old', password: 'd' }],
    ['token.test/app', { serveraddress: 'token.test', identitytoken: 'e' }],
    ['registry.test/app', undefined],
    ['localhost/app', undefined],
    ['empty.test/app', undefined],
  ])('goes only to its own registry: %s', async (reference, expected) => {
    expect((await findWith({ auths }, reference)).credentials).toEqual(expected);
  });
});

describe('a credential helper', () => {
  it('for the registry takes precedence over the default store', async () => {
    installHelper('store', `printf '{"Username":"%s","Secret":"f"}' "$server"`);
    installHelper('cloud', `echo '{"Username":"<token>","Secret":"g"}'`);
    const config = { credsStore: 'store', credHelpers: { 'cloud.test': 'cloud' } };
    expect((await findWith(config, 'redis')).credentials).toEqual({
      serveraddress: hub,
      username: hub,
      password: 'f',
    });
    expect((await findWith(config, 'cloud.test/app')).credentials).toEqual({
      serveraddress: 'cloud.test',
      identitytoken: 'g',
    });
  });

  it.each([
    ['echo credentials not found in native keychain; exit 1', 'has no login for a.test'],
    ['echo hunter2; echo hunter2 >&2; exit 3', 'failed (3)'],
    ['echo hunter2', 'did not print JSON'],
    [undefined, 'is not on PATH'],
  ])('that gives no login is named, without its output: %s', async (script, reason) => {
    if (script !== undefined) installHelper('broken', script);
    const { credentials, advice } = await findWith({ credsStore: 'broken' }, 'a.test/app');
    expect(credentials).toBeUndefined();
    expect(advice).toContain(`docker-credential-broken ${reason}`);
    expect(advice).not.toContain('hunter2');
  });
});
