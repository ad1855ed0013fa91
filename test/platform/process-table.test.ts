import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { anonymousMemoryBytes, describeProcess } from '../../src/platform/process/process-table.ts';

const HELD_BYTES = 128 * 2 ** 20;

it("returns another process's anonymous memory on Linux, and null once it has exited", async () => {
  const script = `const held = Buffer.alloc(${HELD_BYTES}, 1); process.stdin.on('data', () => held); console.log()`;
  const child = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  const bytes = anonymousMemoryBytes(child.pid!);
  if (process.platform === 'linux') {
    // The bounds are wide, because Node adds its own memory and the kernel may swap some out.
    expect(bytes).toBeGreaterThan(HELD_BYTES / 4);
    expect(bytes).toBeLessThan(HELD_BYTES * 4);
  } else {
    expect(bytes).toBeNull();
  }
  child.stdin.end();
  await once(child, 'exit');
  expect(anonymousMemoryBytes(child.pid!)).toBeNull();
});

it('looks a process up on macOS before startup can continue', async () => {
  const { platform } = process;
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  const nextTurn = new Promise((resolve) => setImmediate(resolve, 'the next turn'));
  expect(await Promise.race([describeProcess(process.pid), nextTurn])).toMatchObject({
    parentId: process.ppid,
  });
});
