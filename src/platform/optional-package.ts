/**
 * Loads optional peer dependencies, such as database drivers, on first use. It uses `require`, which also loads ES
 * modules since Node 20.19, because the CommonJS bundles cannot call `import()`.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { UserError } from '../base/user-error.ts';

/** An optional peer dependency is not installed. The message contains the command that installs it. */
export class MissingPackageError extends UserError {}

/**
 * Loads a package, or a file of one such as `mysql2/promise`. It looks beside Odradek first, and then in the project
 * of the working directory, because Odradek lies outside that project under `npx` or after a global install.
 *
 * @param neededBy The subject of the error message, such as `the JDBC sink connector`.
 * @param alsoNeeded Other packages to name in the `npm install` command, so that one command is enough.
 * @throws {MissingPackageError}
 */
export function loadOptionalPackage<Exports>(
  specifier: string,
  neededBy: string,
  alsoNeeded: readonly string[] = [],
): Exports {
  for (const origin of [import.meta.url, join(process.cwd(), 'package.json')]) {
    const load = createRequire(origin);
    if (isResolvable(load, specifier)) return load(specifier) as Exports;
  }
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)![0];
  const command = `npm install ${[...new Set([name, ...alsoNeeded])].join(' ')}`;
  throw new MissingPackageError(`${neededBy} needs the package ${name}: run "${command}"`);
}

function isResolvable(load: NodeJS.Require, specifier: string): boolean {
  try {
    load.resolve(specifier);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return false;
    throw error;
  }
}
