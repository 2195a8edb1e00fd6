import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { lacksCompose } from '../../../systems/custom/testing/compose.ts';
import { fence, initProject } from './testing/init-project.ts';

const calls = fence('curl -X PUT localhost:9000/kv/a -d 5', 'curl localhost:9000/kv/a');
const shards = ['./shard --port 9001', './shard --port 9002'];

describe('a README with several programs', () => {
  it.each([
    ['one block', fence(...shards, './router --port 9000')],
    [
      'ports that one names',
      `${fence(...shards)}\n${fence('./router --port 9000 --shards :9001,:9002')}`,
    ],
  ])('starts all that share %s', async (_, start) => {
    const { text, guessed } = await initProject({ 'README.md': `${start}\n${calls}` });
    expect(text).toMatch(/shard --port 9001.*shard --port 9002.*router --port 9000/s);
    expect(guessed).toContain('clients call only the program that the examples call');
  });

  it.each([
    ['another way to start a node', fence(...shards, 'go run . --port 9001')],
    ['a program that calls a node', fence(...shards, './load --addr localhost:9001')],
    ['an unrelated example', `${fence(...shards)}\n${fence('./single --port 8000')}`],
  ])('leaves out %s, and says so', async (_, start) => {
    const { text, notes } = await initProject({ 'README.md': `${start}\n${calls}` });
    expect(text).not.toContain('commands:');
    expect(notes.join()).toContain('unused candidates');
  });
});

describe.skipIf(lacksCompose)('Compose files', () => {
  const compose = (name: string): string =>
    JSON.stringify({
      services: {
        [`${name}1`]: { image: 'kv', expose: [80] },
        [`${name}2`]: { image: 'kv', expose: [80] },
      },
    });
  const files = {
    'pair.yml': compose('a'),
    'deploy/other.yaml': compose('b'),
    'ci.yml': 'services: [docker]',
  };

  it('are found under any name, and those that are not used are named', async () => {
    const { text, notes } = await initProject(files);
    expect(text).toContain("file: 'pair.yml', nodes: ['a1', 'a2']");
    expect(notes).toEqual([expect.stringContaining('unused Compose files: deploy/other.yaml;')]);
  });

  it('are chosen by COMPOSE_FILE', async () => {
    vi.stubEnv('COMPOSE_FILE', 'deploy/other.yaml');
    onTestFinished(() => void vi.unstubAllEnvs());
    expect((await initProject(files)).text).toContain("nodes: ['b1', 'b2']");
  });

  it('come before the commands of a tool, even without Docker', async () => {
    const readme = fence('socat --listen :9001', 'socat --listen :9002');
    const input = { hasEngine: () => Promise.resolve(false) };
    expect((await initProject({ ...files, 'README.md': readme }, input)).text).toContain(
      'compose:',
    );
  });
});
