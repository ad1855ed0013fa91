/**
 * A container's tools and its Connect worker are child processes that do not inherit the host's variables. They get only
 * those that Node and Odradek need to load their own code.
 */
import { resolvePackage } from '../base/load-package.ts';
import { cacheDirectory } from '../platform/optional-package.ts';

const LINKER_PATH = /^(?:LD|DYLD|DYLD_FALLBACK)_LIBRARY_PATH$/;

export function runtimeVariables(host: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    ...Object.fromEntries(Object.entries(host).filter(([name]) => LINKER_PATH.test(name))),
    ...cacheVariable(host),
    // Under Yarn Plug'n'Play, only this resolver finds the codecs. Unlike an argument, the variable also reaches threads.
    ...('pnp' in process.versions && {
      NODE_OPTIONS: `--require ${JSON.stringify(resolvePackage('pnpapi'))}`,
    }),
  };
}

/** The cache has the libraries of `odradek install`, such as database drivers. */
function cacheVariable(host: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  try {
    return { ODRADEK_CACHE: cacheDirectory(host) };
  } catch {
    // The user has no home directory, and so no cache.
    return {};
  }
}
