import { expect, it } from 'vitest';
import { fence, initProject } from './testing/init-project.ts';

async function initWith(build: string, binary: string): Promise<string> {
  const starts = [1, 2, 3].map((id) => `${binary} --id ${id} --port 700${id}`);
  const requests = ['curl -d 5 localhost:7001/kv/a', 'curl localhost:7001/kv/a'];
  const readme = [fence(build), fence(...starts), fence(...requests)].join('\n\n');
  return (await initProject({ 'go.mod': 'module example.com/shelf\n', 'README.md': readme })).text;
}

it.for([
  ['go build -o bin/kv ./cmd/server', './bin/kv', './cmd/server'],
  ['go build ./cmd/server', './server', './cmd/server'],
  ['go build -o bin/ ./cmd/server', 'bin/server', './cmd/server'],
  ['go build -o kv main.go', './kv', 'main.go'],
  ['go build', './shelf', '.'],
] as const)('writes `go` for the binary of %s', async ([build, binary, path]) => {
  const text = await initWith(build, binary);
  expect(text).toContain(`go: '${path}',`);
  expect(text).not.toContain(`'${binary}`);
});

it.for([
  ['go build -tags fast -o kv .', './kv'],
  ['go build -o other .', './kv'],
] as const)('keeps the command if %s may not give the same binary', async ([build, binary]) => {
  expect(await initWith(build, binary)).not.toContain('go: ');
});

it('writes `go` although the README first creates the data directories', async () => {
  const starts = [1, 2, 3].map((id) => `./kv --port 700${id} --data-dir data/${id}`);
  const readme = [
    fence('go build -o kv .'),
    fence('mkdir -p data/1 data/2 data/3', ...starts),
    fence('curl -d 5 localhost:7001/kv/a', 'curl localhost:7001/kv/a'),
  ].join('\n\n');
  const project = { 'go.mod': 'module example.com/shelf\n', 'README.md': readme };
  const { text } = await initProject(project);
  expect(text).toContain("go: '.',");
  expect(text).not.toContain('mkdir');
});
