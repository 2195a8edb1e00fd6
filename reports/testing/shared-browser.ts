import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { type WatchedPage, findBrowser, launchBrowser, watchedPage } from './browser.ts';

const executablePath = findBrowser();
export const lacksBrowser = executablePath === undefined;

/** An expression for how many pixels a page is wider than its window. */
export const overflow =
  'document.documentElement.scrollWidth - document.documentElement.clientWidth';

interface Screen {
  readonly width?: number;
  readonly colorScheme?: 'light' | 'dark';
  readonly javaScriptEnabled?: boolean;
}

interface SharedBrowser {
  /** Loads a URL. The messages and requests of earlier pages are forgotten. */
  readonly visit: (url: string, screen?: Screen) => Promise<WatchedPage>;
  /** Saves an HTML document as `report.html`, and loads it. */
  readonly open: (html: string, screen?: Screen) => Promise<WatchedPage>;
}

/** Runs a browser for the current suite. Its tests share a tab, because each new one is a process. */
export function shareBrowser(): SharedBrowser {
  const files = new DisposableStack();
  const tabsByScripting = new Map<boolean, WatchedPage>();
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser(executablePath ?? '');
  });
  afterAll(async () => {
    await browser.close();
    files.dispose();
  });
  const visit: SharedBrowser['visit'] = async (url, screen = {}) => {
    const { width = 1280, colorScheme = 'light', javaScriptEnabled = true } = screen;
    const tab =
      tabsByScripting.get(javaScriptEnabled) ?? (await watchedPage(browser, { javaScriptEnabled }));
    tabsByScripting.set(javaScriptEnabled, tab);
    await tab.page.mouse.move(0, 0);
    await tab.page.setViewportSize({ width, height: 900 });
    await tab.page.emulateMedia({ colorScheme });
    tab.complaints.length = 0;
    tab.requests.length = 0;
    await tab.page.goto(url);
    return tab;
  };
  return {
    visit,
    open(html, screen) {
      const directory = files.use(mkdtempDisposableSync(join(tmpdir(), 'dtest-report-')));
      const file = join(directory.path, 'report.html');
      writeFileSync(file, html);
      return visit(pathToFileURL(file).href, screen);
    },
  };
}
