import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { refuses } from '../accepts.js';
import { waitUntil } from '../progress.ts';
import { temporaryDirectory } from '../temporary-directory.js';
import { Child, type ChildOptions } from './child.js';

function startScript(code: string, options?: ChildOptions): Child {
  const child = new Child(process.execPath, ['--input-type=module', '--eval', code], options);
  onTestFinished(async () => void (await child.kill()));
  return child;
}

it('a wait fails with the exit code and the output of a child that ends', async () => {
  const child = startScript('console.error("no disk"); process.exitCode = 3', { name: 'node 1' });
  await expect(child.serving()).rejects.toThrow('node 1 ended with 3: no disk');
});

it('a wait fails with the reason if the command does not exist', async () => {
  await expect(new Child('no-such-command', []).serving()).rejects.toThrow('ENOENT');
});

it("a log file's earlier lines are not the output of a new child", async () => {
  const logFile = join(temporaryDirectory(), 'log');
  writeFileSync(logFile, 'odradek: serving on old:1 (data in memory)\n');
  const child = startScript('console.log("odradek: serving on a:1,b:2 (data)")', { logFile });
  expect(await child.serving()).toEqual(['a:1', 'b:2']);
});

it('a child that ignores SIGTERM is killed after the timeout', async () => {
  const child = startScript(`process.on('SIGTERM', () => {}).stdin.resume(); console.log('up')`);
  await child.printed(/up/);
  // Windows terminates a process on every signal.
  expect(await child.stop('SIGTERM', 50)).toBe(
    process.platform === 'win32' ? 'SIGTERM' : 'SIGKILL',
  );
});

it('a child does not outlive a parent that is terminated', async () => {
  const server = `const it = net.createServer().listen(0, '127.0.0.1', () => console.log(it.address().port));
    setTimeout(process.exit, 600_000)`;
  const parent = startScript(
    `const { Child } = await import(${JSON.stringify(new URL('child.js', import.meta.url))});
    const child = new Child(process.execPath, ['--eval', ${JSON.stringify(server)}]);
    console.log((await child.printed(/\\d+/))[0]);`,
    { env: { ...process.env, VITEST: undefined, FORCE_COLOR: undefined } },
  );
  const address = `127.0.0.1:${(await parent.printed(/\d+/))[0]}`;
  expect(await refuses(address)).toBe(false);
  await parent.stop();
  await waitUntil(() => refuses(address), 'the end of the child');
});
