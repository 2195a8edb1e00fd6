import { afterEach, expect, it } from 'vitest';
import { discoverInEnvironment } from './discover.ts';
import { addPublicTexts, forgetSecrets, maskSecrets } from './mask.ts';

afterEach(forgetSecrets);

it.each([
  ['h3Jw8Zc1Fy6Ub9Ke4Xs7', '***'],
  ['live_9f2c71d04be83a65f1c2', 'live_***'],
  ['/Qx7Lp2+Vb9Tn4Rc8Wd1Zk5=', '/***='],
  ['host=db password=marmalade', 'host=db password=***'],
  ['https://hooks.example.com/send/T4b8Xq2Lm9Zc7Rv1', 'https://hooks.example.com/send/***'],
])('a variable of any name with the value %s is masked', (value, masked) => {
  discoverInEnvironment({ ANYTHING: value });
  expect(maskSecrets(value)).toBe(masked);
});

it.each([
  'en_US.UTF-8',
  'xterm-256color',
  'release-candidate-2031',
  '/usr/bin:/nix/store/9x2m4kq7c1vz8b3n6w5r0d4f7h2j9l1p-go/bin',
  'sqlite:///tmp/tmp.Xk29Lq7Zp4/data',
  'fix auth: handle an expired token',
])('a variable with the value %s is no secret', (value) => {
  discoverInEnvironment({ ANYTHING: value });
  expect(maskSecrets(value)).toBe(value);
});

it('a generated text that is public, such as the commit, stays', () => {
  const commit = '7c1e94b02fa6d83e5b19c40f7a2d68e3b95f01ca';
  discoverInEnvironment({ CI_COMMIT: commit });
  addPublicTexts([commit]);
  expect(maskSecrets(`at ${commit}`)).toBe(`at ${commit}`);
});
