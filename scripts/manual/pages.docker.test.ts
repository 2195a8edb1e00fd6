// Follows the blocks that call Docker. Where no registry answers, an image from Debian's packages
// takes the place of the public one, as it does in a run.
import Docker from 'dockerode';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { ensureDebianBase, ensureNodeBase, ensureSystem } from '../../docker/images/index.ts';
import { followPage } from './follow-page.ts';

const docker = new Docker();
const ignore = () => undefined;

function followWithDocker(page: string, replacements: Record<string, string>) {
  const adapt = (shown: string) =>
    Object.entries(replacements).reduce(
      (line, [text, replacement]) => line.replace(text, replacement),
      `DOCKER_HOST=${process.env.DOCKER_HOST ?? ''} ${shown}`,
    );
  return followPage(page, adapt, 'docker');
}

beforeEach(() => expect.hasAssertions());

it('a reader can start a Linux container with the tools of the local world', async () => {
  const image = await ensureNodeBase(docker, ignore);
  // A test has no terminal.
  await followWithDocker('docs/install.md', { 'node:26': image, '-it': '-i' });
});

it('a reader can build a Rust program for Linux', async () => {
  const packages = ['rustc-web', 'gcc', 'libc6-dev'];
  const image = await ensureSystem(
    docker,
    { kind: 'registry', reference: 'rust:1', packages },
    ignore,
  );
  await followWithDocker('docs/campaigns.md', { 'rust:1': image.reference });
});

it('a reader can build the image of the sidecar', async () => {
  const base = await ensureDebianBase(docker, ignore);
  onTestFinished(() => docker.getImage('dtest/helper:TAG').remove());
  await followWithDocker('docs/compose.md', { build: `build --build-arg BASE=${base}` });
});
