import { cpSync, existsSync, openSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { accepts } from '../../support/accepts.js';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

let directory = '';
beforeAll(buildProgram);
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(killAll);

/** Sends an invalid frame, which makes the broker close the connection and write a log line. */
async function makeItLog(address: string): Promise<void> {
  const [host, port] = address.split(':') as [string, string];
  const socket = connect(Number(port), host);
  socket.on('error', () => {});
  const closed = new Promise((resolve) => socket.once('close', resolve));
  socket.write(Buffer.from([0x7f, 0xff, 0xff, 0xff]));
  await closed;
}

async function expectToServeOn(addresses: readonly string[]): Promise<void> {
  for (const address of addresses) {
    for (let i = 0; i < 3; i++) await makeItLog(address);
    expect(await accepts(address)).toBe(true);
  }
}

/** Removes a directory, and retries because the broker may create new files in it meanwhile. */
function removeWhileUsed(path: string): void {
  while (existsSync(path)) {
    try {
      rmSync(path, { recursive: true });
    } catch (error) {
      if (!/^(ENOTEMPTY|EBUSY|EPERM)$/.test((error as NodeJS.ErrnoException).code!)) throw error;
    }
  }
}

const ONE = ['start', '--port', '0'];

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

describe('a broker keeps running', () => {
  it.each([
    ['one broker', []],
    ['a cluster', ['--brokers', '3']],
  ])('a broker keeps running when its output pipes are closed: %s', async (_, more) => {
    const program = new Odradek([...ONE, '--memory', ...more]);
    const addresses = await program.serving();
    program.child.stdout!.destroy();
    program.child.stderr!.destroy();
    await expectToServeOn(addresses);
    expect(await program.stop()).toBe(0);
    for (const address of addresses) expect(await accepts(address)).toBe(false);
  });

  // Windows terminates the processes of a closed console, so the broker shuts down there.
  it('a broker keeps running when its terminal closes', async () => {
    const program = new Odradek([...ONE, '--memory']);
    const addresses = await program.serving();
    program.child.kill('SIGHUP');
    await expectToServeOn(addresses);
    expect(await program.stop()).toBe(0);
  });

  it.runIf(process.platform === 'linux')(
    'a broker keeps running when the disk of its log file is full',
    async () => {
      const full = openSync('/dev/full', 'w');
      const program = new Odradek([...ONE, '--memory', '--log-level', 'debug'], {
        stdio: ['ignore', 'pipe', full],
      });
      await expectToServeOn(await program.serving());
      expect(await program.stop()).toBe(0);
    },
  );
});

it.runIf(process.platform === 'linux')(
  'a command reports that its output disk is full',
  async () => {
    const program = new Odradek(['random-uuid'], {
      stdio: ['ignore', openSync('/dev/full', 'w'), 'pipe'],
    });
    expect(await program.ended).toBe(1);
    expect(program.output).toMatch(/^odradek: cannot write to standard output: ENOSPC[^\n]*\n$/);
  },
);

describe('a --data-dir with --memory', () => {
  it.each([
    ['one broker', []],
    ['a cluster', ['--brokers', '2']],
  ])('refuses --memory with --data-dir: %s', async (_, more) => {
    const unused = join(directory, 'unused');
    const program = new Odradek([...ONE, '--memory', '--data-dir', unused, ...more]);
    expect(await program.ended).toBe(1);
    expect(program.output).toContain('--data-dir cannot be combined with --memory');
    expect(existsSync(unused)).toBe(false);
  });
});

describe('the directory of a running broker', () => {
  it('locks the data directory against a second broker, but a copy of it can be used', async () => {
    const [original, copy] = [join(directory, 'original'), join(directory, 'copy')];
    const first = new Odradek([...ONE, '--data-dir', original]);
    await first.serving();
    const second = new Odradek([...ONE, '--data-dir', original]);
    expect(await second.ended).toBe(1);
    expect(second.output).toContain(`${original} is in use by process ${first.child.pid}`);
    cpSync(original, copy, { recursive: true });
    const third = new Odradek([...ONE, '--data-dir', copy]);
    await third.serving();
    expect(await Promise.all([first.stop(), third.stop()])).toEqual([0, 0]);
  });
});

describe('a dynamic config that would lock out all clients', () => {
  it('rejects a dynamic config that would lock out all clients, which can still connect, also after kill -9', async () => {
    const args = [...ONE, '--data-dir', directory];
    const before = new Odradek(args);
    const [address] = await before.serving();
    const client = await TcpClient.open(portOf(address!));
    for (const name of ['max.connections', 'max.connection.creation.rate']) {
      const configs = [{ name, configOperation: 0, value: '0' }];
      const resources = [{ resourceType: 4, resourceName: '', configs }];
      const { responses } = await client.request('IncrementalAlterConfigs', 1, { resources });
      expect(responses).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
    }
    await before.stop('SIGKILL');
    const after = new Odradek(args);
    const [newAddress] = await after.serving();
    const another = await TcpClient.open(portOf(newAddress!));
    expect(await another.request('ApiVersions', 0, {})).toMatchObject({ errorCode: 0 });
    await another.close();
    expect(await after.stop()).toBe(0);
  });
});

describe('a cluster whose parent was killed', () => {
  it('a cluster whose parent was killed shuts down, even if its directory is removed meanwhile', async () => {
    const program = new Odradek([...ONE, '--brokers', '3', '--data-dir', directory]);
    const addresses = await program.serving();
    await program.stop('SIGKILL');
    removeWhileUsed(directory);
    const findAccepting = (): Promise<boolean[]> => Promise.all(addresses.map(accepts));
    await expect.poll(findAccepting, { timeout: 60_000 }).not.toContain(true);
  });
});

it.each([
  ['a consumer', []],
  ['a member of a share group', ['--share', 'workers']],
])('%s with an unresponsive broker exits on a second signal', async (_, more) => {
  const silent = createServer((socket) => socket.on('error', () => {}));
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { port } = silent.address() as AddressInfo;
  const asked = new Promise((resolve) => silent.once('connection', resolve));
  const program = new Odradek(['consume', 'jobs', ...more, '-b', `127.0.0.1:${port}`]);
  await Promise.race([asked, program.ended]);
  // Two signals that arrive together may be merged, so the signal is repeated.
  const telling = setInterval(() => program.signal('SIGINT'), 200);
  // A terminated process has exit code 1 on Windows.
  expect(await program.ended).toBe(process.platform === 'win32' ? 1 : 'SIGINT');
  clearInterval(telling);
  silent.close();
});
