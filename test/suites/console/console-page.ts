/**
 * Opens the console in a browser for the tests of one file, and fails a test if the page logs an error or contacts
 * another host.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Locator, Page, Request } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFinished } from 'vitest';
import { openBrowser } from './browser.ts';

export const WIDE = { width: 1280, height: 760 };
export const NARROW = { width: 390, height: 760 };

/** A script that defines `pollNow`, which runs the page's polls without their pauses. They are its async timer callbacks. */
const POLL_NOW = `{
  const [set, clear] = [setTimeout, clearTimeout];
  const [waiting, running] = [new Map(), new Set()];
  const fire = (id) => {
    const poll = waiting.get(id)();
    clearTimeout(id);
    running.add(poll);
    return poll.finally(() => running.delete(poll));
  };
  window.setTimeout = (run, ms) => {
    if (run.constructor.name !== 'AsyncFunction') return set(run, ms);
    const id = set(() => fire(id), ms);
    waiting.set(id, run);
    return id;
  };
  window.clearTimeout = (id) => {
    waiting.delete(id);
    clear(id);
  };
  window.pollNow = async () => {
    await Promise.all(running);
    await Promise.all([...waiting.keys()].map(fire));
  };
}`;

export class ConsolePage {
  browser!: Browser;
  page!: Page;
  private readonly adminUrl: () => string;

  /** Registers the hooks of the test file. `adminUrl` is first called when a test opens a page. */
  constructor(adminUrl: () => string) {
    this.adminUrl = adminUrl;
    const complaints: string[] = [];
    beforeAll(async () => {
      this.browser = await openBrowser();
      this.page = await this.browser.newPage({ viewport: WIDE });
      this.page.setDefaultTimeout(90_000);
      await this.page.addInitScript(POLL_NOW);
      this.page.on('pageerror', (error) => complaints.push(error.message));
      this.page.on('console', (line) => {
        // The page itself reports failed API requests.
        const isRefusal = line.text().startsWith('Failed to load resource');
        if (line.type() === 'error' && !isRefusal) complaints.push(line.text());
      });
      this.page.on('request', (request) => {
        const { origin, protocol } = new URL(request.url());
        if (protocol !== 'data:' && origin !== adminUrl()) complaints.push(request.url());
      });
    });
    afterAll(() => this.browser?.close());
    afterEach(() => expect(complaints.splice(0)).toEqual([]));
  }

  async open(path: string): Promise<void> {
    // A navigation that changes only the URL fragment would not reload the page.
    await this.page.goto('about:blank');
    await this.page.goto(`${this.adminUrl()}/#/${path}`);
  }

  row(name: string | RegExp): Locator {
    return this.page.getByRole('row', { name });
  }

  click(button: string): Promise<void> {
    return this.page.getByRole('button', { name: button, exact: true }).first().click();
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  get submitButton(): Locator {
    return this.dialog.locator('[type=submit]');
  }

  /** Submits the open dialog, which must fit the width of the window. */
  async confirm(): Promise<void> {
    expect(await this.dialog.evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
    await this.submitButton.click();
  }

  /** Submits the open dialog, and waits until it has closed. */
  async complete(): Promise<void> {
    await this.confirm();
    expect(await this.outcome()).toBe('closed');
  }

  /** Waits for the error of a submitted dialog, and returns its text, or `closed`. */
  async outcome(): Promise<string> {
    const script = `document.querySelector('dialog[open]') === null ? 'closed' : document.querySelector('dialog [role=alert]')?.textContent`;
    await expect.poll(() => this.page.evaluate(script)).toBeDefined();
    return this.page.evaluate(script);
  }

  /** Resolves when the page has polled all its data again. */
  async poll(): Promise<void> {
    await this.page.evaluate('pollNow()');
  }

  /** Lets the server execute the next request to a route that `matches` accepts, and drops its response. */
  async loseResponse(route: string, matches: (request: Request) => boolean): Promise<void> {
    let isLost = false;
    await this.page.route(`**/console/api/${route}*`, async (it) => {
      if (isLost || !matches(it.request())) return it.fallback();
      isLost = true;
      await it.fetch();
      await it.abort();
    });
    onTestFinished(() => this.page.unrouteAll({ behavior: 'ignoreErrors' }));
  }

  /** Holds the requests of a method back until the returned function is called. */
  async hold(method: string, pattern: string): Promise<() => void> {
    let release = (): void => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    await this.page.route(pattern, async (it) => {
      if (it.request().method() === method) await released;
      await it.fallback();
    });
    onTestFinished(() => this.page.unrouteAll({ behavior: 'ignoreErrors' }));
    return release;
  }

  async useWindow(size: typeof WIDE): Promise<void> {
    await this.page.setViewportSize(size);
    onTestFinished(() => this.page.setViewportSize(WIDE));
  }

  /** Exports the records of the current query, and returns the file. */
  async download(format: 'csv' | 'json' | 'exact'): Promise<{ name: string; text: string }> {
    await this.click('Export');
    await this.page.getByLabel('Format').selectOption(format);
    const downloading = this.page.waitForEvent('download');
    await this.click('Download');
    const file = await downloading;
    return { name: file.suggestedFilename(), text: readFileSync(await file.path(), 'utf8') };
  }

  /** With SCREENSHOTS=1, writes a screenshot of the manual. */
  async show(name: string): Promise<void> {
    if (process.env['SCREENSHOTS'] === undefined) return;
    await this.page.mouse.move(0, 0);
    await this.page.screenshot({ path: `docs/images/console-${name}.png` });
  }

  /** With REVIEW=DIRECTORY, writes screenshots of the page in a wide and a narrow window, in both themes. */
  async review(name: string): Promise<void> {
    const directory = process.env['REVIEW'];
    if (directory === undefined) return;
    const before = this.page.viewportSize()!;
    for (const size of [NARROW, WIDE]) {
      await this.page.setViewportSize(size);
      for (const colorScheme of ['dark', 'light'] as const) {
        await this.page.emulateMedia({ colorScheme });
        const path = join(directory, `${name}-${size.width}-${colorScheme}.png`);
        await this.page.screenshot({ path });
      }
    }
    await this.page.setViewportSize(before);
  }
}
