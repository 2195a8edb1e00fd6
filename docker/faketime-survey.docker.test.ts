import Docker from 'dockerode';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../core/testing/eventually.ts';
import { faketimeLibrary } from '../worlds/local/faketime.ts';
import { execute } from './execute.ts';
import { surveyContainer } from './faketime-survey.ts';
import { ensureImages } from './images/index.ts';

it.each([
  ['finds libfaketime in a process of another user', faketimeLibrary, true, true],
  ['finds libfaketime in PID 1', faketimeLibrary, true, false],
  ['finds no libfaketime if the library is missing', '/missing/library.so', false, true],
])('the survey %s', async (_title, library, isLoaded, hasInit) => {
  const docker = new Docker();
  const { helper } = await ensureImages(docker, { kind: 'bundled' }, () => undefined);
  const container = await docker.createContainer({
    Image: helper.reference,
    Cmd: [
      'setpriv',
      '--reuid=4321',
      '--regid=4321',
      '--clear-groups',
      'env',
      `LD_PRELOAD=${library}`,
      'sleep',
      '600',
    ],
    HostConfig: { Init: hasInit, NetworkMode: 'none' },
  });
  onTestFinished(async () => {
    await container.remove({ force: true });
  });
  await container.start();
  await eventually('the program to start', async () =>
    /^sleep$/m.test(await execute(container, ['sh', '-c', 'cat /proc/[0-9]*/comm; true'])),
  );
  expect((await surveyContainer(container)).split('\n').includes('loaded')).toBe(isLoaded);
});
