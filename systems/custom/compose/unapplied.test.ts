import { expect, it } from 'vitest';
import type { ProjectContext } from './containers.ts';
import { listWarnings } from './unapplied.ts';

it('names each scheduled job', () => {
  const sections = { services: {}, volumes: {}, networks: {}, secrets: {}, configs: {} };
  const model = { name: 'shop', ...sections, jobs: { backup: { image: 'backup' } } };
  expect(listWarnings({ model } as unknown as ProjectContext)).toEqual([
    'the Compose key `jobs.backup` is not applied: dtest runs only services',
  ]);
});
