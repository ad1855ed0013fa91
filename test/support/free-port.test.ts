import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { findFreePorts } from '../../src/platform/net/free-ports.ts';
import { freePort } from './free-port.js';

/** Each process starts its search at the same port, which otherwise happens by chance. It lives until its input ends. */
const TAKE_PORTS = `
Math.random = () => 0.5;
const { freePort } = await import(${JSON.stringify(new URL('free-port.js', import.meta.url))});
console.log(JSON.stringify(await Promise.all([freePort(), freePort(), freePort()])));
process.stdin.resume();`;

async function takePortsInProcess(): Promise<number[]> {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', TAKE_PORTS], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.stdin.end();
    expect(await exited).toEqual([0, null]);
  });
  const [line] = await Promise.race([once(child.stdout, 'data'), exited]);
  return JSON.parse(String(line));
}

it('a port that one process has taken and not bound is given to no other process', async () => {
  const first = await takePortsInProcess();
  const others = await Promise.all([takePortsInProcess(), takePortsInProcess()]);
  expect(new Set([...first, ...others.flat()]).size).toBe(9);
});

it("a test's port is below the ports that Odradek picks for clusters and containers", async () => {
  expect(await freePort()).toBeLessThan(Math.min(...(await findFreePorts('127.0.0.1', 20))));
});
