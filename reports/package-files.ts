// Access to files that ship with the package. They are part of the program, like its modules; no
// run data is read or written here.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { stripTypes } from '../core/host/strip-types.ts';

/**
 * Returns the path of the bundled DejaVu Sans. Without it, charts have no text on systems without
 * fonts.
 */
export function fontPath(): string {
  return fileURLToPath(new URL('./fonts/DejaVuSans.ttf', import.meta.url));
}

/** Reads the browser bundle of chart.js, without its source map reference. */
export function chartJsForBrowsers(): string {
  // The package has its own copy, which Yarn's Plug'n'Play would not find by name.
  const base = import.meta.url.endsWith('.ts')
    ? pathToFileURL(createRequire(import.meta.url).resolve('chart.js'))
    : new URL('../node_modules/chart.js/', import.meta.url);
  const bundle = new URL('chart.umd.min.js', base);
  return readFileSync(bundle, 'utf8').replace(/\n?\/\/# sourceMappingURL=\S*\s*$/u, '');
}

/**
 * Reads one of dtest's modules as JavaScript. The checkout contains TypeScript, the package
 * compiled code.
 */
export function moduleText(url: string): string {
  const text = readFileSync(new URL(url), 'utf8');
  return url.endsWith('.ts') ? stripTypes(text) : text;
}
