// Makes each shared CommonJS chunk export one object literal. The bundler defines a getter for each export, in case its
// variable is assigned later. The broker's chunk has a thousand exports, and defining them took 8 % of the startup time.
//
// The literal is a copy that is made when the chunk has run. That is equivalent only if the exports are constants, and if no
// chunk requires this one while it is still loading. The build fails otherwise.
import { reachedFrom } from './bundle-parts.js';

const GETTER =
  /^Object\.defineProperty\(exports, ['"]([\w$]+)['"], \{\s*enumerable: true,\s*get: function ?\(\) \{\s*return ([\w$.]+);\s*\}\s*\}\);\n?/gm;
const ASSIGNMENT = /^exports\.([\w$]+) = ([\w$.]+);\n?/gm;
const EXPORTED_VARIABLE = /^export (?:let|var) /m;

/** Fails the build if a module of the chunk exports a variable, because a copy would keep the variable's first value. */
export function checkExportsAreConstant(context, { moduleIds }) {
  const id = moduleIds.find((it) => EXPORTED_VARIABLE.test(context.getModuleInfo(it)?.code));
  if (id !== undefined) context.error(`${id} exports a variable, which must be a constant`);
}

export const constantExports = {
  name: 'constant-exports',
  renderChunk(code, chunk, _, { chunks }) {
    // Node finds the names of an entry point's exports by the bundler's patterns.
    if (chunk.isEntry) return null;
    const properties = [];
    const collect = (_statement, name, value) => {
      properties.push(`${name}: ${value}`);
      return '';
    };
    const body = code.replace(GETTER, collect).replace(ASSIGNMENT, collect);
    if (properties.length !== chunk.exports.length) {
      this.error(`the chunk ${chunk.name} has exports in an unknown form`);
    }
    if (code.search(GETTER) === -1) return null;
    checkExportsAreConstant(this, chunk);
    const importsOf = (fileName) => chunks[fileName]?.imports ?? [];
    if (reachedFrom(chunk.imports, importsOf).has(chunk.fileName)) {
      this.error(`the chunk ${chunk.name} is part of an import cycle`);
    }
    return { code: `${body}\nmodule.exports = { ${properties.join(', ')} };\n`, map: null };
  },
};
