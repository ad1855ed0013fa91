export const root: string;
export function findProgram(name: string): string | undefined;

export { temporaryDirectory } from './temporary-directory.js';

/** Installs those of the Debian packages that are missing. */
export function installDebianPackages(...packages: string[]): Promise<string>;
export function run(
  command: string,
  args: readonly string[],
  options?: { env?: Record<string, string>; cwd?: string; exitCode?: number },
): Promise<string>;
