// Makes VitePress render the pages as GitHub does. It would otherwise read them as Vue templates.
import { relative } from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';
import { root } from '../contents.ts';
import { type LinkOptions, resolveLink } from '../links.ts';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

export function configureMarkdown(markdown: MarkdownRenderer, options: LinkOptions): void {
  // The variant `kill:one:` is no emoji.
  markdown.disable('emoji');
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    const { realPath, path } = env as Partial<MarkdownEnv>;
    const file = realPath ?? path;
    if (file === undefined) return;
    for (const { children } of tokens) rewriteLinks(children ?? [], relative(root, file), options);
  });

  const { rules } = markdown.renderer;
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...args) => (render?.(...args) ?? '').replaceAll('{{', '&#123;&#123;');
  }
  const renderFence = rules.fence;
  rules.fence = (tokens, at, ...rest) => {
    const { info, content } = tokens[at] as Token;
    if (info !== 'mermaid') return renderFence?.(tokens, at, ...rest) ?? '';
    return `<MermaidDiagram source="${encodeURIComponent(content)}" />`;
  };
}

function rewriteLinks(tokens: readonly Token[], page: string, options: LinkOptions): void {
  let isDropped = false;
  for (const token of tokens) {
    if (token.type === 'link_open') {
      const address = resolveLink(token.attrGet('href') ?? '', page, options);
      isDropped = address === null;
      if (address !== null) token.attrSet('href', address);
    }
    if (isDropped && (token.type === 'link_open' || token.type === 'link_close'))
      Object.assign(token, { type: 'text', content: '' });
  }
}
