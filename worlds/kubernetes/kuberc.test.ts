import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { readPreferences } from './kuberc.ts';

const path = join(createSuiteDirectory(), 'kuberc');

it.each([
  ['defaults: []', { env: { KUBERC: 'off' }, deleteFlags: [] }],
  ['credentialPluginPolicy: DenyAll', { env: {}, deleteFlags: ['--interactive=false'] }],
])('keeps a kuberc file only if it restricts credential plugins: %s', (line, expected) => {
  writeFileSync(path, `kind: Preference\n${line}\n`);
  vi.stubEnv('KUBERC', path);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(readPreferences()).toEqual(expected);
});
