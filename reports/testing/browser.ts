import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, type Page, chromium } from 'playwright-core';

/** Generous, so that only a hung browser reaches it, even on a busy machine. */
const timeoutMs = 300_000;

/** Path of a Chromium on this machine, if there is one. */
export function findBrowser(): string | undefined {
  const names = ['chromium', 'chromium-browser', 'google-chrome'];
  const directories = (process.env.PATH ?? '').split(delimiter);
  return directories
    .flatMap((directory) => names.map((name) => join(directory, name)))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

/** A headless browser. Tests share one, because it takes a while to start. */
export function launchBrowser(executablePath: string): Promise<Browser> {
  // The sandbox does not work for root in a container, and the tests open only dtest's pages.
  return chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-gpu'],
    timeout: timeoutMs,
  });
}

/** A page in a separate browser context, with its errors and requests. */
export interface WatchedPage extends AsyncDisposable {
  readonly page: Page;
  /** Console messages, uncaught errors and content security policy violations. */
  readonly complaints: string[];
  /** URLs that the page requested, including its own. */
  readonly requests: string[];
}

/** Opens a browser page that records its console messages, errors and requests. */
export async function watchedPage(
  browser: Browser,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  const page = await context.newPage();
  page.setDefaultTimeout(timeoutMs);
  const complaints: string[] = [];
  const requests: string[] = [];
  page.on('console', (message) => complaints.push(`${message.type()}: ${message.text()}`));
  page.on('pageerror', (error) => complaints.push(error.stack ?? error.message));
  page.on('request', (request) => requests.push(request.url().slice(0, 100)));
  return {
    page,
    complaints,
    requests,
    [Symbol.asyncDispose]: () => context.close(),
  };
}
