import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { discoverInEnvironment, discoverInHeaders, discoverSecrets } from './discover.ts';
import {
  addPublicTexts,
  addSecret,
  addSecretSetting,
  forgetSecrets,
  maskData,
  maskSecrets,
} from './mask.ts';

beforeEach(forgetSecrets);
afterEach(forgetSecrets);

it.each([
  ['connect postgres://ann:pw@1@db:5432/app', 'connect postgres://***@db:5432/app'],
  ['GET /kv?key=3&access_token=a%2Fb&x=1', 'GET /kv?key=3&access_token=***&x=1'],
  ['{"apiKey": "a\\"b", "key": "3"}', '{"apiKey": "***", "key": "3"}'],
  ['{"echo":"{\\"password\\":\\"abc\\"}"}', '{"echo":"{\\"password\\":\\"***\\"}"}'],
  ["rejected {'client_secret': 'abc'}", "rejected {'client_secret': '***'}"],
  ['oauth2=on&password1=abc&password2=abc', 'oauth2=on&password1=***&password2=***'],
  ['401 for Bearer eyJhbGciOi.x-y', '401 for Bearer ***'],
  ["{ user: 'ann', password: 'marmalade' }", "{ user: 'ann', password: '***' }"],
  ['db:\n  password: tulip47 # local', 'db:\n  password: *** # local'],
  ['[db]\npassword = marmalade\n', '[db]\npassword = ***\n'],
  ["const dbPassword = 'a b';", "const dbPassword = '***';"],
  ['<user>ann</user><password>abc</password>', '<user>ann</user><password>***</password>'],
  ['POST /release?token=17 {"token": 17}', 'POST /release?token=17 {"token": 17}'],
  [
    'invalid token: expired; --password is required',
    'invalid token: expired; --password is required',
  ],
])('the text of a service, %s, is masked as %s', (text, masked) => {
  expect(maskSecrets(text)).toBe(masked);
});

it.each([
  'const token = await logIn(`/a?token=${old}`); if (token === old) return;',
  "unexpected token: '}'",
  'auth=off session=<nil> --set password=… token={token}',
  'ssh://deploy@db1',
])('%s has no secret', (text) => {
  expect(maskSecrets(text)).toBe(text);
});

it('a setting that is declared as public stays, whatever its name is', () => {
  addPublicTexts(['session=sticky', 'session=random']);
  const text = '--set session=sticky,random --set kv.session=sticky';
  expect(maskSecrets(`${text} --set session=other`)).toBe(`${text} --set session=***`);
});

const places = (value: string): readonly string[] => [
  `curl -u ann:${value} {host}`,
  `curl -H 'X-Api-Key: ${value}' {host}`,
  `curl -H "Authorization: Bearer ${value}" {host}`,
  `curl -d '{"password": "${value}"}'`,
  `kv --password ${value} get`,
  `kv --auth-token='${value}' get`,
  `PGPASSWORD=${value} psql`,
  `redis-cli -h {host} -a ${value} get`,
  `mysql -uroot -p${value} app`,
  `psql postgres://ann:${value}@db/app`,
  `AUTH ann ${value}`,
  `port 1\nrequirepass ${value}\n`,
  `db:\n  password: ${value} # local\n`,
  `CREATE USER ann PASSWORD '${value}'`,
  `CREATE USER ann IDENTIFIED BY '${value}'`,
];

describe('a configured secret', () => {
  const escapeAll = (text: string): string =>
    text.replaceAll(
      /./gs,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0').toUpperCase()}`,
    );

  it.each([
    String.raw`a\u003cb\u003e/ü😀=`,
    String.raw`a<b>\/\u00fc\ud83d\ude00\u003D`,
    String.raw`a\\u003cb>\\\/ü😀=`,
    escapeAll('a<b>/ü😀='),
    escapeAll(escapeAll('a<b>/ü😀=')),
  ])('is masked in the JSON spelling %s', (spelling) => {
    addSecret('a<b>/ü😀=');
    expect(maskSecrets(String.raw`{"x":"\n${spelling}\t"}`)).toBe(String.raw`{"x":"\n***\t"}`);
  });

  it('is masked in its position, with any escapes, if it is short', () => {
    addSecret('p&q');
    expect(maskSecrets(String.raw`{"password":"p\u0026q"}`)).toBe('{"password":"***"}');
  });

  it.each(places('tulip-47'))('in %j is masked wherever it appears', (text) => {
    discoverSecrets(text);
    expect(maskSecrets('rejected tulip-47.')).toBe('rejected ***.');
  });

  it.each(places('q'))('in %j is masked only there if it is short', (text) => {
    discoverSecrets(text);
    expect(maskSecrets(text)).not.toMatch(/(?<![a-z])q\b|-pq/);
    expect(maskSecrets('PUT /kv/q q')).toBe('PUT /kv/q q');
  });

  it.each<unknown>([
    ['kv', '--password', "it's a&b"],
    ['kv', "--password=it's a&b"],
    { DB_PASSWORD: "it's a&b" },
    { env: [{ name: 'API_TOKEN', value: "it's a&b" }] },
    'kv --password "$CODE"',
  ])('is found in %j', (configuration) => {
    discoverSecrets(configuration, { CODE: "it's a&b" });
    expect(maskSecrets("<it's a&b>")).toBe('<***>');
  });

  it('is found in headers, but their options are not', () => {
    discoverInHeaders({
      Authorization: `Basic ${btoa('ann:open sesame')}`,
      Cookie: 'sid=crumb-1; theme=a',
      'X-Consistency': 'linearizable',
    });
    expect(maskSecrets('open sesame, crumb-1, linearizable')).toBe('***, ***, linearizable');
  });

  it('is masked in each of its encodings', () => {
    const value = `a "b" & c's/é`;
    addSecret(value);
    const encodings = [
      encodeURIComponent(value),
      new URLSearchParams({ v: value }).toString().slice(2),
      JSON.stringify(value).slice(1, -1),
      `a "b" & c'\\''s/é`,
      Buffer.from(value).toString('base64'),
    ];
    expect(encodings.map(maskSecrets)).toEqual(encodings.map(() => '***'));
    for (const user of ['a', 'an', 'ann']) {
      const login = Buffer.from(`${user}:${value}`).toString('base64');
      expect(maskSecrets(login)).toMatch(/^\w{2,6}\*\*\*.{0,3}$/);
    }
  });
});

it('what only stands near a secret is not masked', () => {
  const texts = [
    '--private-key /etc/kv/key.pem',
    'ssh://deploy@db1',
    'kv -a 10.0.0.1:80',
    'AUTH=false',
  ];
  discoverSecrets(texts.join('\n'));
  discoverInEnvironment({ PWD: 'C:work1', DESKTOP_SESSION: 'ubuntu' });
  for (const text of [...texts, 'C:work1 ubuntu']) expect(maskSecrets(text)).toBe(text);
});

it('a common secret leaves names, paths and the values of operations intact', () => {
  addPublicTexts(['orchard-db']);
  addSecretSetting('pin');
  for (const value of ['1', 'orchard', 'invalid', 'tulip-47']) addSecret(value);
  const intact = {
    valid: 'invalid',
    path: 'store/invalid/rw-orchard/1',
    summary: 'orchard lost 1 write',
    event: { op: 'write', key: 'tulip-47', value: ['1', 1, 'tulip-47'] },
  };
  const exposed = {
    settings: { pin: '1', size: '1' },
    command: "--set pin=1 --set 'pin=1 2' --keys 1",
  };
  expect(maskData({ ...intact, ...exposed })).toEqual({
    ...intact,
    settings: { pin: '***', size: '1' },
    command: "--set pin=*** --set 'pin=***' --keys 1",
  });
});
