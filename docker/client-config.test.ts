import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readProxyArguments } from './client-config.ts';

it('the proxies of a daemon replace the default ones, and are named in both cases', () => {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-proxies-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  expect(readProxyArguments(undefined, directory)).toEqual({});

  const proxies = {
    default: { httpProxy: 'http://office:3128', noProxy: '.test' },
    'tcp://builder:2376': { httpsProxy: 'http://rack:3128' },
  };
  writeFileSync(join(directory, 'config.json'), JSON.stringify({ proxies }));
  expect(readProxyArguments(undefined, directory)).toEqual({
    HTTP_PROXY: 'http://office:3128',
    http_proxy: 'http://office:3128',
    NO_PROXY: '.test',
    no_proxy: '.test',
  });
  expect(readProxyArguments('tcp://builder:2376', directory)).toEqual({
    HTTPS_PROXY: 'http://rack:3128',
    https_proxy: 'http://rack:3128',
  });
});
