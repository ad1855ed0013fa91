/**
 * Makes tests import the compiler's output in dist/ where they name a module of src/. Node loads those files itself.
 * Vitest would transform each of two thousand modules, and turn every use of an import into a call of a getter.
 * Failures still point to the sources, through the compiler's source maps. Uncaught exceptions point to dist/.
 */
import { posix } from 'node:path';
import type { Plugin } from 'vitest/config';
import { LAYERS, layerOf } from '../../test/layers.ts';

/** The console's page is bundled from its sources, so dist/ has no modules for it. */
const COMPILED_SOURCE = /^src\/(?!console\/page\/)(.+)\.ts$/;
const RELATIVE_SOURCE = /^\.\.?\/.+\.ts$/;

/** `isCompiled` selects the layers (test/layers.ts) that Node loads. It must include every layer that these import. */
export function compiledModules(
  checkout: string,
  isCompiled: (layer: string) => boolean = () => true,
): Plugin {
  // Vite's module ids have forward slashes on Windows too.
  const root = posix.join(checkout.replaceAll('\\', '/'), '/');
  const inDist = new RegExp(`^${root.replace(/\W/g, '\\$&')}dist/`, 'i');
  return {
    // Vitest's module cache is keyed by a plugin's name, and not by its code.
    name: `compiled-modules ${COMPILED_SOURCE} ${Object.keys(LAYERS).filter(isCompiled)}`,
    enforce: 'pre',
    config: () => ({
      test: { env: { TEST_MODULES: 'compiled' }, server: { deps: { external: [inDist] } } },
    }),
    async resolveId(source, importer, options) {
      // Vite's resolver would search the file system for each of thousands of imports.
      const resolved =
        importer !== undefined && RELATIVE_SOURCE.test(source)
          ? { id: posix.join(importer, '..', source) }
          : await this.resolve(source, importer, options);
      const name = resolved && COMPILED_SOURCE.exec(posix.relative(root, resolved.id))?.[1];
      return name && isCompiled(layerOf(name)) ? `${root}dist/${name}.js` : resolved;
    },
  };
}
