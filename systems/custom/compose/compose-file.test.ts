import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { lacksCompose } from '../testing/compose.ts';
import { findComposeFiles, readCompose } from './compose-file.ts';

const files: Readonly<Record<string, string>> = {
  '.env':
    'RELEASE=3\nexport LABEL="v${RELEASE}" # nested\nLITERAL=\'$RELEASE\'\nZONE=north # home\n',
  'ledger.env': 'FROM_FILE=${ZONE}-1\nSHADOWED=file\nLINES="a\\nb"\n',
  'compose.yaml': String.raw`
name: bank
include: [extra/compose.yaml]
services:
  ledger:
    extends: { file: base/common.yaml, service: common }
    command: sh -c "echo \"a b\" && run $$HOME" 'c d' $$(e f)
    env_file: [ledger.env, { path: absent.env, required: false }]
    environment: [ZONE, LITERAL, SHADOWED=inline, NOT_SET_ANYWHERE]
    hostname: ledger.internal
    container_name: the-ledger
    networks: { default: { aliases: [books] } }
    ports: ['6000-6001:7000-7001', '53:53/udp']
    volumes: [{ type: bind, source: conf, target: /conf }, 'journal:/data']
    secrets: [token, unborn]
    depends_on: { cache: { condition: service_healthy } }
    dns: [192.0.2.1]
    tmpfs: /scratch
volumes: { journal: }
secrets: { token: { file: ./ledger.env }, unborn: { file: ./absent } }
`,
  'compose.override.yaml': `
services:
  ledger:
    environment: { ADDED: 9007199254740993 }
    volumes: ['./other:/conf:ro']
    dns: !reset []
    tmpfs: !override [/fast]
    build: { target: release }
`,
  'base/common.yaml': `
services:
  common:
    build: { context: ./source, args: [ZONE] }
    environment: { INHERITED: "\${MISSING:-\${LABEL}}" }
    healthcheck: { test: 'true', start_period: 1m30s }
`,
  'extra/.env': 'CACHE=memo\nRELEASE=overridden',
  'extra/compose.yaml': `
services:
  cache: { image: "\${CACHE}:\${RELEASE}", volumes: ['./seed:/seed:ro'], healthcheck: { test: [NONE] } }
`,
};

let directory = '';
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-compose-')));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function writeProject(): readonly string[] {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return findComposeFiles(directory).map((name) => join(directory, name));
}

it.skipIf(lacksCompose)('a project is what Compose makes of its files', () => {
  const { services, warnings } = readCompose(writeProject());
  const [cache, ledger] = services;
  expect(warnings).toEqual(['the Compose key `secrets.unborn` of ledger is not applied']);
  expect(cache?.container).toMatchObject({
    image: 'memo:3',
    mounts: [{ source: join(directory, 'extra/seed') }],
  });
  expect(ledger?.ports).toEqual([7000, 7001]);
  expect(ledger?.container.environment).toEqual({
    ADDED: '9007199254740993',
    FROM_FILE: 'north-1',
    INHERITED: 'v3',
    LINES: 'a\nb',
    LITERAL: '$RELEASE',
    SHADOWED: 'inline',
    ZONE: 'north',
  });
  expect(ledger?.container).toMatchObject({
    image: 'bank-ledger',
    build: {
      context: join(directory, 'base/source'),
      args: { ZONE: 'north' },
      target: 'release',
    },
    command: ['sh', '-c', 'echo "a b" && run $HOME', 'c d', '$(e f)'],
    aliases: ['books', 'ledger', 'ledger.internal', 'the-ledger'],
    dependsOn: [{ service: 'cache', condition: 'healthy' }],
    healthCheck: { test: ['CMD-SHELL', 'true'], startPeriodMs: 90_000 },
    tmpfs: ['/fast'],
    mounts: [
      { source: join(directory, 'other'), target: '/conf', readOnly: true },
      { name: 'journal', target: '/data' },
      { source: join(directory, 'ledger.env'), target: '/run/secrets/token', readOnly: true },
    ],
  });
});
