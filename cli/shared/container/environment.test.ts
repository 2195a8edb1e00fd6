import { expect, it } from 'vitest';
import { createEnvironment } from './environment.ts';

it("the container gets the user's variables, but the image says where programs are", () => {
  const own = {
    HOME: '/Users/kim',
    PATH: '/opt/homebrew/bin',
    JAVA_HOME: '/Library/Java',
    NODE_OPTIONS: '--require /Applications/Editor.app/debug.js',
    LANG: 'de_DE',
    TOKEN: 'secret',
  };
  const environment = createEnvironment(own, { HOME: '/root', PATH: '/usr/bin', LANG: 'C.UTF-8' });
  expect(environment).toMatchObject({
    HOME: '/Users/kim',
    PATH: '/usr/bin',
    LANG: 'C.UTF-8',
    TOKEN: 'secret',
  });
  expect(environment).not.toHaveProperty('NODE_OPTIONS');
  expect(environment).not.toHaveProperty('JAVA_HOME');
});
