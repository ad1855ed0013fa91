// A user's machine for the suites: the release files, a PATH without Node, and directories outside the checkout.
import { execFile } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { root, version } from '../../config/release/files.js';
import { hostPlatform } from '../../config/release/platforms.js';

const TIMEOUT_MS = 15 * 60_000;
const NODE_COMMANDS = ['node', 'nodejs', 'npm', 'npx'];

export class Workspace {
  directory = mkdtempSync(join(tmpdir(), 'odradek-sdk-'));
  version = version;
  platform = hostPlatform();

  /** `release` is a directory with the output of `npm run release`. Without it, call `build`. */
  constructor(release) {
    this.release = release ?? join(this.directory, 'release');
    /** The single executable. */
    this.executable = join(this.release, `odradek-${version}-${this.platform.name}`);
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(npm_|ODRADEK)/i.test(name),
    );
    this.env = {
      ...Object.fromEntries(inherited),
      PATH: this.pathWithoutNode(),
      ODRADEK_CACHE: this.newDirectory('cache'),
    };
  }

  /** Builds the release with the options of `npm run release`. */
  build(...options) {
    const args = [join(root, 'config/release/main.js'), '--out', this.release, ...options];
    return this.run(process.execPath, args, { env: process.env });
  }

  newDirectory(name) {
    return mkdtempSync(join(this.directory, `${name}-`));
  }

  /** Copies folders of the repository into one new directory, and returns it. */
  copy(...folders) {
    // Users' paths often contain a space.
    const directory = this.newDirectory('my project');
    for (const folder of folders) cpSync(join(root, folder), directory, { recursive: true });
    return directory;
  }

  /** Runs a command and resolves to its output. Rejects with the end of the output unless it exits with `exitCode`. */
  run(command, args, { cwd = this.directory, env = {}, exitCode = 0 } = {}) {
    const options = { cwd, env: { ...this.env, ...env }, timeout: TIMEOUT_MS, maxBuffer: 2 ** 28 };
    return new Promise((resolve, reject) => {
      const child = execFile(command, args, options, (error, stdout, stderr) => {
        const status = error === null ? 0 : (error.code ?? error.signal);
        const output = `${stdout}${stderr}`;
        if (status === exitCode) resolve(output);
        else reject(new Error(`${command} ${args.join(' ')}: ${status}\n${output.slice(-8000)}`));
      });
      child.stdin.end();
    });
  }

  remove() {
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Replaces each directory on the PATH that contains Node with links to its other commands. */
  pathWithoutNode() {
    const directories = process.env['PATH'].split(delimiter).map((directory, at) => {
      if (!NODE_COMMANDS.some((name) => existsSync(join(directory, name)))) return directory;
      const links = join(this.directory, `path-${at}`);
      mkdirSync(links);
      for (const name of readdirSync(directory)) {
        if (!NODE_COMMANDS.includes(name)) symlinkSync(join(directory, name), join(links, name));
      }
      return links;
    });
    return directories.join(delimiter);
  }
}

/** Returns the code samples in one language on a page of the manual. */
export function samplesOf(page, language) {
  const text = readFileSync(join(root, page), 'utf8');
  const samples = [...text.matchAll(new RegExp(`^\`{3}${language}\n(.*?)^\`{3}`, 'gms'))];
  if (samples.length === 0) throw new Error(`${page} has no ${language} samples`);
  return samples.map(([, code]) => code);
}

/** Resolves when nothing listens at the admin URL of a broker any more. */
export async function untilStopped(adminUrl) {
  const deadlineMs = performance.now() + 60_000;
  const isRefused = (error) => error.cause?.code === 'ECONNREFUSED';
  while (!(await fetch(adminUrl, { method: 'HEAD' }).then(() => false, isRefused))) {
    if (performance.now() > deadlineMs)
      throw new Error(`the broker at ${adminUrl} is still running`);
    await setTimeout(100);
  }
}
