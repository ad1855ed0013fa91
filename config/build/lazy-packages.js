// Finds the packages that the sources load with `loadPackage` (src/base/load-package.ts), and points each call to the file
// into which the package is bundled. A call that is missed works in a clone, which has the development dependencies, and
// fails only for users. So the build fails on any use of `loadPackage` that has an unknown form.
//
// A bundler does not follow a computed `require`, and the broker cannot await an `import()`.
import { isInstalled } from './bundle-parts.js';

const LITERAL_CALL = /\bloadPackage\(["']([^"']+)["']\)/g;
/** Matches a call with any other argument, and an import under another name. */
const OTHER_USE = /(?<!function )\bloadPackage(?:\((?!["'][^"']+["']\))| as ).*/;
/** These modules compute the name of a package that is installed separately, or of a built-in module. */
const COMPUTING_MODULES = [
  'broker/runtime/net/linux-calls.js',
  'http/http-request.js',
  'protocol/compression/zstd.js',
];

/**
 * The lazily loaded packages, by the name of their output file.
 * @type {Record<string, string>}
 */
export const lazyPackages = {};

/** @type {import('rolldown').Plugin} */
export const findLazyPackages = {
  name: 'find-lazy-packages',
  transform(code, path) {
    const other = OTHER_USE.exec(code);
    const isComputing = COMPUTING_MODULES.some((it) => path.replaceAll('\\', '/').endsWith(it));
    if (other !== null && !isComputing) {
      this.error(`${path} must call loadPackage with one string literal: ${other[0]}`);
    }
    const found = code.replace(LITERAL_CALL, (call, id) => {
      if (isInstalled(id)) return call;
      const name = `packages/${id.replace(/^@/, '').replaceAll('/', '-')}`;
      lazyPackages[name] = id;
      return `loadPackage('./${name}.cjs')`;
    });
    return found === code ? null : { code: found, map: null };
  },
  generateBundle() {
    if (Object.keys(lazyPackages).length === 0) this.error('found no call of loadPackage');
  },
};
