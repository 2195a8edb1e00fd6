import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { joinModules } from './join-modules.ts';

function join(modules: Readonly<Record<string, string>>): string {
  return joinModules('file:///main.js', (url) => modules[url.slice('file:///'.length)]!);
}

/** Runs the joined modules and returns their output, in order. */
function getOutput(modules: Readonly<Record<string, string>>): readonly string[] {
  const lines: string[] = [];
  runInNewContext(join(modules), { say: (text: string) => lines.push(text) });
  return lines;
}

describe('joined modules', () => {
  it('run once each, after their imports, in separate scopes', () => {
    const lines = getOutput({
      'main.js': `
import { name as nameOfA } from './a.js';
import {
  name,
} from './parts/b.js';
say(nameOfA());
say(name());`,
      'a.js': `
import { name as inner } from "./parts/b.js";
export function name() { return 'a with ' + inner(); }`,
      'parts/b.js': `
import { mark } from '../c.js';
say('b is read');
export const name = () => 'b' + mark;`,
      'c.js': "export const mark = '!';",
    });
    expect(lines).toEqual(['b is read', 'a with b!', 'b!']);
  });

  it('may export nothing', () => {
    const types = "import {} from './types.js';\nsay('done');";
    expect(getOutput({ 'main.js': types, 'types.js': 'export {};' })).toEqual(['done']);
  });

  it.each([
    ["import * as all from './a.js';"],
    ["import { readFileSync } from 'node:fs';"],
    ['export default 1;'],
    ['export { a };'],
  ])('are rejected if they contain %s', (line) => {
    expect(() => join({ 'main.js': line, 'a.js': '' })).toThrow(`main.js, got: ${line}`);
  });

  it('are rejected if they have an import cycle', () => {
    const modules = {
      'main.js': "import { a } from './a.js';",
      'a.js': "import { main } from './main.js';",
    };
    expect(() => join(modules)).toThrow(
      'no import cycle, got file:///main.js → file:///a.js → file:///main.js',
    );
  });
});
