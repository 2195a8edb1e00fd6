import { type Theme, inBrowser, useData, withBase } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { defineComponent, h, onMounted, ref, watch } from 'vue';
import './style.css';

/** Mermaid is large, so only a page with a diagram loads it. */
const MermaidDiagram = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref('');
    const draw = async (): Promise<void> => {
      const { default: mermaid } = await import('mermaid');
      mermaid.initialize({ startOnLoad: false, theme: isDark.value ? 'dark' : 'neutral' });
      const id = `diagram-${Math.random().toString(36).slice(2)}`;
      svg.value = (await mermaid.render(id, decodeURIComponent(props.source))).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () => h('div', { class: 'diagram', innerHTML: svg.value });
  },
});

/** Shows a report that `main.ts` has generated. */
const EmbeddedReport = defineComponent({
  props: { path: { type: String, required: true }, title: { type: String, required: true } },
  setup: (props) => () => {
    const address = withBase(`/reports/${props.path}`);
    return h('figure', { class: 'report' }, [
      h('iframe', { src: address, title: props.title, loading: 'lazy' }),
      h(
        'figcaption',
        h('a', { href: address, target: '_blank' }, `Open ${props.title} in a new tab`),
      ),
    ]);
  },
});

/** The theme's own button would copy the prompts and the output of a session too. */
function copyCommands(event: MouseEvent): void {
  const button = event.target;
  if (!(button instanceof Element) || !button.matches('.language-console > button.copy')) return;
  const text = button.parentElement?.querySelector('pre')?.textContent ?? '';
  const commands = text.match(/(?<=^\$ )(?:.*\\\n)*.*/gmu);
  if (commands === null) return;
  event.stopImmediatePropagation();
  void navigator.clipboard.writeText(commands.join('\n')).then(() => {
    button.classList.add('copied');
    setTimeout(() => button.classList.remove('copied'), 2000);
  });
}

export default {
  extends: DefaultTheme,
  enhanceApp({ app }) {
    app.component('MermaidDiagram', MermaidDiagram);
    app.component('EmbeddedReport', EmbeddedReport);
    if (inBrowser) window.addEventListener('click', copyCommands, { capture: true });
  },
} satisfies Theme;
