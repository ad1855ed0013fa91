/** Health checks list the plug-ins, so a listing must work while the Java host's jars cannot be downloaded. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { JavaPlugins } from '../../../src/connect/java/java-plugins.ts';
import { prepareHost } from '../../../src/connect/java/prepare-host.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

vi.mock('../../../src/connect/java/prepare-host.ts', () => ({ prepareHost: vi.fn() }));

/** Returns plug-ins whose `plugin.path` has one file, and whose download ends only when it fails. */
function withStalledDownload(fileName: string) {
  const directory = temporaryDirectory();
  mkdirSync(join(directory, 'acme', 'lib'), { recursive: true });
  writeFileSync(join(directory, 'acme', 'lib', fileName), '');
  const download = { fail: (): void => {} };
  vi.mocked(prepareHost)
    .mockReset()
    .mockImplementation((_environment, _log, options) => {
      options?.onDownload?.('downloading');
      return new Promise((_, reject) => {
        download.fail = () => reject(new Error('no network'));
      });
    });
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const settings = { pluginPath: [directory], preferred: [], options: [], timeoutMs: 1000 };
  const plugins = new JavaPlugins(settings, logger, { ODRADEK_CACHE: join(directory, '.cache') });
  onTestFinished(async () => {
    download.fail();
    await plugins.close();
  });
  return { plugins, download, warnings: () => logger.warn.mock.calls.join('\n') };
}

it('listing the plug-ins prepares no JVM for a directory without Java files', async () => {
  const { plugins, warnings } = withStalledDownload('index.js');
  await plugins.loadAll();
  expect(prepareHost).not.toHaveBeenCalled();
  expect(warnings()).toBe('');
});

it.each(['sink.jar', 'Sink.class'])(
  'listing the plug-ins neither waits for the download that %s needs, nor repeats a failed one',
  async (fileName) => {
    const { plugins, download, warnings } = withStalledDownload(fileName);
    await Promise.all([plugins.loadAll(), plugins.loadAll()]);
    await plugins.loadAll();
    expect(warnings()).toMatch(/^the list of Java plug-ins is incomplete: .*download.*$/);
    download.fail();
    await expect.poll(warnings).toContain('no network');
    await plugins.loadAll();
    expect(prepareHost).toHaveBeenCalledOnce();
  },
);

it('a class that yields to an installed one needs no JVM without Java files, and survives a failed one', async () => {
  expect(await withStalledDownload('index.js').plugins.findInstalled('a.B')).toBeNull();
  expect(prepareHost).not.toHaveBeenCalled();
  const { plugins, warnings } = withStalledDownload('sink.jar');
  vi.mocked(prepareHost).mockRejectedValue(new Error('no Java'));
  expect(await plugins.findInstalled('a.B')).toBeNull();
  expect(warnings()).toMatch(/the built-in a.B is used.*no Java/);
});
