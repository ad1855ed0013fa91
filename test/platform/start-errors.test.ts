import { describe, expect, it } from 'vitest';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { logDirError } from '../../src/broker/runtime/log-dir-error.ts';
import {
  directoryError,
  isListenerPortInUse,
  listenError,
} from '../../src/platform/start-errors.ts';

/** Windows has no user ids. */
const USER_ID = process.getuid === undefined ? '' : ` (${process.getuid()})`;

function systemError(code: string, path?: string): NodeJS.ErrnoException {
  const error: NodeJS.ErrnoException = new Error(`${code}: what the system says`);
  return Object.assign(error, { code, syscall: 'open', ...(path === undefined ? {} : { path }) });
}

describe('listenError', () => {
  it.each([
    ['EADDRINUSE', 'the port is in use: is another broker running?'],
    ['EADDRNOTAVAIL', 'this machine has no such address'],
    ['ENOTFOUND', 'the host name cannot be resolved'],
    [
      'EACCES',
      process.platform === 'win32'
        ? 'Windows has reserved that port, or another program holds it exclusively'
        : 'this user has no permission to bind that port',
    ],
    ['ENOBUFS', 'ENOBUFS: what the system says'],
  ])('listenError explains %s', (code, why) => {
    const cause = systemError(code);
    const error = listenError('listeners', 'PLAINTEXT://x:80', cause);
    expect(error).toMatchObject({
      key: 'listeners',
      value: 'PLAINTEXT://x:80',
      message: `listeners: cannot listen on PLAINTEXT://x:80: ${why}`,
      cause,
    });
    expect(isListenerPortInUse(error)).toBe(code === 'EADDRINUSE');
  });

  it('listenError returns an error without a system code unchanged', () => {
    const error = new TypeError('ours');
    expect(listenError('listeners', 'PLAINTEXT://x:80', error)).toBe(error);
    expect(isListenerPortInUse(error)).toBe(false);
  });

  it('isListenerPortInUse ignores the port of the admin server', () => {
    const taken = systemError('EADDRINUSE');
    expect(isListenerPortInUse(listenError('odradek.admin.listener', 'x:80', taken))).toBe(false);
  });
});

describe('directoryError', () => {
  it.each([
    [
      'EACCES',
      '/data/a/b/.lock',
      `this user${USER_ID} has no permission to write to /data/a/b/.lock`,
    ],
    ['EACCES', '/data', `this user${USER_ID} has no permission to write to /data`],
    ['EROFS', '/data/a/b', 'its file system is read-only'],
    ['ENOSPC', '/data/a/b/x', 'no space is left on the device'],
    ['EIO', '/data/a/b/x', 'EIO: what the system says'],
  ])('directoryError explains %s for %s', (code, path, why) => {
    expect(
      directoryError('log.dirs', ['/other', '/data/a/b'], systemError(code, path)),
    ).toMatchObject({ key: 'log.dirs', message: `log.dirs: /data/a/b cannot be used: ${why}` });
  });

  it('directoryError names all directories for an error without a path', () => {
    const error = directoryError('log.dirs', ['/a', '/b'], systemError('ENOSPC'));
    expect(error).toMatchObject({ value: '/a,/b' });
  });

  it('directoryError ignores unrelated paths, even with the same prefix', () => {
    for (const path of ['/elsewhere', '/a2/x']) {
      const error = systemError('EACCES', path);
      expect(directoryError('log.dirs', ['/a'], error)).toBe(error);
    }
  });

  it('a directory error names metadata.log.dir when it concerns that directory', () => {
    const config = new KafkaConfig(
      new Map([
        ['process.roles', 'broker,controller'],
        ['node.id', '1'],
        ['controller.listener.names', 'CONTROLLER'],
        ['log.dirs', '/a'],
        ['metadata.log.dir', '/m'],
      ]),
    );
    expect(logDirError(config, systemError('EACCES', '/m/x'))).toMatchObject({
      key: 'metadata.log.dir',
    });
    expect(logDirError(config, systemError('EACCES', '/a/x'))).toMatchObject({ key: 'log.dirs' });
  });
});
