import Docker from 'dockerode';
import { execa } from 'execa';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { engineHost } from './endpoint.ts';
import { ensureImages } from './images/index.ts';
import { freshRunId } from './testing/leftovers.ts';

const root = join(import.meta.dirname, '..');
const host = engineHost() ?? 'unix:///var/run/docker.sock';

/** Joins a new network as dtest does, and prints how many containers that added to it. */
const program = `
import Docker from 'dockerode';
import { joinNetwork, removeNetwork } from './docker/own-container.ts';
const docker = new Docker();
const network = await docker.createNetwork({ Name: process.argv[1] });
try {
  await joinNetwork(docker, network.id);
  console.log(Object.keys((await network.inspect()).Containers).length);
} finally {
  await removeNetwork(docker, network.id);
}`;

describe.runIf(host.startsWith('unix://'))('dtest in a container', () => {
  it.each([
    ['joins the network of the cluster from a bridge', 'bridge', '1'],
    ["joins nothing from the host's network", 'host', '0'],
  ])('%s', async (_title, mode, joined) => {
    const { system } = await ensureImages(new Docker(), { kind: 'bundled' }, () => undefined);
    const { stdout } = await execa('docker', [
      ...['run', '--rm', '--network', mode, '--workdir', root, '--volume', `${root}:${root}:ro`],
      ...['--volume', `${host.slice('unix://'.length)}:/var/run/docker.sock`],
      ...[system.reference, 'node', '--input-type=module', '--eval', program, freshRunId()],
    ]);
    expect(stdout).toBe(joined);
  });
});
