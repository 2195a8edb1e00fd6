import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateOptions } from '../../plan/options/accept.ts';
import { getCurrentProject } from '../shared/saved-data/project.ts';
import { formatCommand, recordInputs } from './inputs.ts';
import { exploreOptions } from './options.ts';

it('the command of an exploration has its file, settings and durations', () => {
  const inputs = { file: 'my shop.ts', settings: { lock: 'off' }, durations: { timeout: '9s' } };
  expect(formatCommand(inputs)).toBe("dtest explore 'my shop.ts' --set lock=off --timeout 9s");
});

it('the command of an exploration selects the same cases again', () => {
  const options = validateOptions(exploreOptions, { faults: ['reset', 'duplicate'], pairs: true });
  const inputs = recordInputs(options, [], {}, join(getCurrentProject(), 'shop.ts'));
  expect(formatCommand(inputs)).toBe('dtest explore shop.ts --faults reset,duplicate --pairs');
});
