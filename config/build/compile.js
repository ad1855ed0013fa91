// Compiles TypeScript one file at a time, without checking types, which `npm run check` does. The compiler options
// `erasableSyntaxOnly`, `verbatimModuleSyntax` and `isolatedDeclarations` guarantee that a file's output depends on no
// other file.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { transformSync } from 'rolldown/utils';

/** The console's page is bundled from its sources. Names that start with a dot are editors' lock files. */
const SOURCE = /^(?!console[\\/]page[\\/])(?:.*[\\/])?[^.\\/][^\\/]*\.ts$/;

/**
 * Writes a module and a source map to dist/ for each module of src/.
 * @param {string} root
 * @param {(name: string) => string | undefined} [textOf] Returns a text that replaces a file's, for mutation tests.
 */
export function compileSources(root, textOf) {
  for (const name of readdirSync(join(root, 'src'), { recursive: true })) {
    if (!SOURCE.test(name)) continue;
    const source = join(root, 'src', name);
    const target = join(root, 'dist', name.replace(/ts$/, 'js'));
    const { code, map } = transform(
      source,
      {
        sourcemap: true,
        typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: true },
      },
      textOf?.(name),
    );
    const sources = [relative(dirname(target), source).replaceAll('\\', '/')];
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, `${code}//# sourceMappingURL=${basename(target)}.map\n`);
    writeFileSync(`${target}.map`, JSON.stringify({ ...map, sources, sourcesContent: undefined }));
  }
}

/**
 * Returns the type declarations of a source file.
 * @type {(path: string) => string}
 */
export function declarationsOf(path) {
  return transform(path, { typescript: { declaration: {} } }).declaration;
}

/** @type {(path: string, options: import('rolldown/utils').TransformOptions, text?: string) => import('rolldown/utils').TransformResult} */
function transform(path, options, text = readFileSync(path, 'utf8')) {
  const result = transformSync(path, text, { tsconfig: false, target: 'es2023', ...options });
  if (result.errors.length > 0) throw new Error(`${path}: ${result.errors[0].message}`);
  return result;
}
