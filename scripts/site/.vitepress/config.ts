import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type DefaultTheme, type Plugin, defineConfig } from 'vitepress';
import { type Part, listPages, listRoutes, readContents, root, toAnchor } from '../contents.ts';
import { listDeadAnchors } from '../links.ts';
import { configureMarkdown } from './markdown.ts';

const parts = readContents();
const routes = listRoutes(parts);
const site = join(root, 'scripts/site');
/** The path below which the site is served. GitHub Pages uses the name of the repository. */
const base = `${process.env.DTEST_SITE_BASE ?? ''}/`;
const sourceUrl = process.env.DTEST_SITE_SOURCE;
const { version, description } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly version: string;
  readonly description: string;
};
const builtPages = new Map<string, string>();

function toLink(path: string): string {
  return `/${routes.get(path) ?? ''}`;
}

/** Only the first group is open at first, so that a new user sees where to begin. */
function createSidebar({ groups }: Part): DefaultTheme.SidebarItem[] {
  return groups.map(({ title, pages }, at) => ({
    text: title,
    collapsed: at > 0,
    items: pages.map((page) => ({ text: page.title, link: toLink(page.path) })),
  }));
}

/** The browser runs this function, so it must not refer to anything outside itself. */
function weighSection(id: string): number {
  if (id.includes('/contributing/') || id.includes('/changelog')) return 0.2;
  return id.includes('/manual/') ? 1 : 0.5;
}

/** The pages are compiled to imports of Vue, which they cannot find from outside this package. */
const resolveVue: Plugin = {
  name: 'resolve-vue',
  enforce: 'pre',
  resolveId(id, _importer, options) {
    if (id.split('/')[0] !== 'vue') return null;
    // The code that renders the pages runs inside this package.
    if (options.ssr === true) return { id, external: true };
    return this.resolve(id, join(site, 'package.json'), options);
  },
};

const allPages = globSync('**/*.md', { cwd: root, exclude: ['**/node_modules'] });

export default defineConfig({
  title: 'dtest',
  description,
  base,
  srcDir: root,
  srcExclude: allPages.filter((path) => !routes.has(path)),
  rewrites: (path) => routes.get(path) ?? path,
  metaChunk: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: toAnchor },
    // A line that ends in `{key}` has a placeholder, and no attribute.
    attrs: { disable: true },
    config: (markdown) => configureMarkdown(markdown, { routes, sourceUrl }),
  },
  vite: {
    publicDir: join(site, 'public'),
    plugins: [resolveVue],
    ssr: { external: ['mermaid'] },
    build: { chunkSizeWarningLimit: 4000 },
  },
  themeConfig: {
    nav: [
      ...parts.map((part) => ({
        text: part.title,
        link: toLink(listPages(part)[0]?.path ?? ''),
        activeMatch: `^/${part.slug}/`,
      })),
      { text: version, link: toLink('CHANGELOG.md'), activeMatch: '/changelog' },
    ],
    sidebar: Object.fromEntries(parts.map((part) => [`/${part.slug}/`, createSidebar(part)])),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: { searchOptions: { fuzzy: 0.1, boostDocument: weighSection } },
      },
    },
  },
  transformHtml(html, file, { siteConfig }) {
    builtPages.set(base + relative(siteConfig.outDir, file), html);
  },
  buildEnd() {
    const dead = listDeadAnchors(builtPages);
    if (dead.length > 0)
      throw new Error(
        `expected each link to lead to a heading, but these do not:\n${dead.join('\n')}`,
      );
  },
});
