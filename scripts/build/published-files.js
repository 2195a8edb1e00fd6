// Some files differ between the checkout and the package. npm packs the working tree, so they are
// replaced before packing, and restored afterwards.
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, matchesGlob } from 'node:path';

const root = join(import.meta.dirname, '../..');
// Not in node_modules, which the copies that tests pack have in common.
const originalsPath = join(root, '.originals.json');
const forMakers = ['scripts', 'devDependencies', 'overrides', 'allowScripts'];
/** npm packs these whatever `files` says. */
const alwaysPacked = ['README.md', 'LICENSE', 'package.json'];

export function replaceFiles() {
  const read = (path) => readFileSync(join(root, path), 'utf8');
  const manifest = JSON.parse(read('package.json'));
  const isPacked = (path) => matchesFiles(path, [...alwaysPacked, ...manifest.files]);
  const pages = globSync(['*.md', '{docs,examples}/**/*.md'], { cwd: root }).filter(isPacked);
  const replacements = [
    ['package.json', shortenManifest(manifest)],
    ...pages.map((page) => [page, removeSourceLinks(read(page), page, isPacked)]),
  ].filter(([path, text]) => text !== read(path));
  writeFileSync(originalsPath, JSON.stringify(replacements.map(([path]) => [path, read(path)])));
  for (const [path, text] of replacements) writeFileSync(join(root, path), text);
}

export function restoreFiles() {
  if (!existsSync(originalsPath)) return;
  for (const [path, text] of JSON.parse(readFileSync(originalsPath, 'utf8')))
    writeFileSync(join(root, path), text);
  rmSync(originalsPath);
}

/** Users do not need the development fields, whose `prepare` script makes npm warn. */
function shortenManifest(manifest) {
  const fields = Object.entries(manifest).filter(([name]) => !forMakers.includes(name));
  return `${JSON.stringify(Object.fromEntries(fields), null, 2)}\n`;
}

/** As in the field `files`, the last pattern that matches a path or a directory above it decides. */
function matchesFiles(path, patterns) {
  const last = patterns.findLast((pattern) =>
    matchesGlob(path, `${pattern.replace('!', '')}{,/**}`),
  );
  return last !== undefined && !last.startsWith('!');
}

/** The package has no source, so a link to it becomes a text that says where to look. */
function removeSourceLinks(markdown, page, isPacked) {
  return markdown.replaceAll(
    /\[([^[\]]+)\]\((?!https?:)([^)#\s]+)[^)\s]*\)/g,
    (link, text, path) => {
      const target = join(dirname(page), path);
      if (isPacked(target) || !existsSync(join(root, target))) return link;
      return text.includes(target) ? text : `${text} (\`${target}\` in the repository)`;
    },
  );
}
