// Runs `odradek` as a child process, as users do.
import { join, resolve } from 'node:path';
import { root } from '../run.js';
import { Child } from './child.js';

/** ODRADEK_BIN selects another build, such as an installed package. */
export const launcher = resolve(process.env['ODRADEK_BIN'] ?? join(root, 'bin/odradek.js'));

const IS_WINDOWS = process.platform === 'win32';
/** Windows cannot send signals to a child process, so they travel as IPC messages there. */
const BRIDGE = IS_WINDOWS ? ['--require', join(import.meta.dirname, 'signal-bridge.cjs')] : [];

export class Odradek extends Child {
  constructor(args, { script = launcher, ...options } = {}) {
    super(process.execPath, [...BRIDGE, script, ...args], {
      name: 'odradek',
      stdio: ['ignore', 'pipe', 'pipe', IS_WINDOWS ? 'ipc' : 'ignore'],
      endEvent: 'exit',
      ...options,
    });
  }
}
