import { expect, it } from 'vitest';
import { databases } from './index.ts';
import { loadLibrary, withRequiredLibrary } from './library.ts';

const nats = databases.nats!;

it('a system whose library is installed is accepted', () => {
  expect(withRequiredLibrary(nats, 'pg').constraints?.checkSettings?.({}, [])).toBeNull();
});

it('a system whose library is missing says how to install it', () => {
  const refusal = withRequiredLibrary(nats, 'no-such-library').constraints?.checkSettings?.({}, []);
  expect(refusal).toContain('npm install --save-dev no-such-library');
  expect(() => loadLibrary('no-such-library')).toThrow('npm install --save-dev no-such-library');
});
