/**
 * Bundles a module and its imports into one script, for a page that cannot make requests. Each
 * module is wrapped in a function that runs once, after its imports, so that scopes stay separate.
 *
 * Only `import { a, b as c } from './d.ts'` and `export` before a function or constant are
 * supported. Other forms and import cycles throw. `read` returns a module's source as JavaScript.
 */
export function joinModules(entry: string, read: (url: string) => string): string {
  const names = new Map<string, string>();
  const joined: string[] = [];
  const add = (url: string, importers: readonly string[]): string => {
    const known = names.get(url);
    if (known !== undefined) return known;
    const path = [...importers, url];
    if (importers.includes(url))
      throw new Error(`expected no import cycle, got ${path.join(' → ')}`);
    const text = read(url).replace(imports, (_, wanted: string, from: string) => {
      const imported = add(new URL(from, url).href, path);
      return `const {${wanted.replaceAll(' as ', ': ')}} = ${imported};`;
    });
    const name = `module${String(names.size)}`;
    names.set(url, name);
    joined.push(`const ${name} = (() => {\n${bodyOf(text, url)}})();\n`);
    return name;
  };
  add(entry, []);
  return `(() => {\n'use strict';\n${joined.join('')}})();\n`;
}

const imports = /^import\s*\{([^}]*)\}\s*from\s*["'](\.[^"']+)["'];$/gmu;
const exports = /^export (?=(?:async function|function\*?|const) (\w+))/gmu;

/** Converts a module to a function body that returns its exports. */
function bodyOf(text: string, url: string): string {
  const names = [...text.matchAll(exports)].map((match) => match[1]);
  const body = text.replace(exports, '').replace(/^export \{\};$/mu, '');
  const unknown = /^(?:import|export)\b.*/mu.exec(body)?.[0];
  if (unknown !== undefined) {
    const expected = 'imports of names, exports of functions and constants';
    throw new Error(`expected ${expected} in ${url}, got: ${unknown}`);
  }
  return `${body}\nreturn { ${names.join(', ')} };\n`;
}
