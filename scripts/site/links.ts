// The pages link to each other by their paths in the repository, which differ from those on the site.
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from './contents.ts';

export interface LinkOptions {
  readonly routes: ReadonlyMap<string, string>;
  /** The address below which the files of the repository can be viewed, if that is known. */
  readonly sourceUrl: string | undefined;
}

/**
 * Returns the address for a link on a page, or null if its target is source code that has no
 * address. Throws if the target does not exist.
 */
export function resolveLink(link: string, page: string, options: LinkOptions): string | null {
  if (URL.canParse(link) || link.startsWith('#')) return link;
  const [file = '', anchor] = link.split('#');
  const suffix = anchor === undefined ? '' : `#${anchor}`;
  const target = posix.join(posix.dirname(page), decodeURIComponent(file)).replace(/\/$/, '');
  if (!existsSync(join(root, target)))
    throw new Error(
      `expected the link "${link}" in ${page} to lead to a file, but ${target} does not exist`,
    );
  const isDirectory = statSync(join(root, target)).isDirectory();
  const route = options.routes.get(isDirectory ? `${target}/README.md` : target);
  if (route !== undefined) return `/${route}${suffix}`;
  return options.sourceUrl === undefined ? null : `${options.sourceUrl}/${target}${suffix}`;
}

/** Lists the links between built pages whose heading does not exist. `pages` has their HTML by address. */
export function listDeadAnchors(pages: ReadonlyMap<string, string>): string[] {
  const find = (path: string): string | undefined =>
    pages.get(path.endsWith('/') ? `${path}index.html` : path);
  return [...pages].flatMap(([address, html]) =>
    [...html.matchAll(/<a [^>]*?href="([^":]*#[^"]+)"/g)].flatMap(([, link = '']) => {
      const { pathname, hash } = new URL(link, `http://site${address}`);
      const id = decodeURIComponent(hash.slice(1));
      return find(pathname)?.includes(` id="${id}"`) === true ? [] : `${link} on ${address}`;
    }),
  );
}
