// Module hooks that load the instrumented text of a source file in place of the file. typescript-hooks.js loads the rest.
import { transformSync } from 'rolldown/utils';

/** @type {Record<string, string>} */
let textByUrl = {};

/** @type {import('node:module').InitializeHook<Record<string, string>>} */
export function initialize(data) {
  textByUrl = data;
}

/** @type {import('node:module').LoadHook} */
export function load(url, context, nextLoad) {
  // A test file is imported once for each run, with a query that makes its URL new.
  const [file] = url.split('?');
  if (textByUrl[file] === undefined) return nextLoad(file, context);
  const { code, errors } = transformSync(file, textByUrl[file]);
  if (errors.length > 0) throw new Error(`${file}: ${errors[0].message}`);
  return { format: 'module', source: code, shortCircuit: true };
}
