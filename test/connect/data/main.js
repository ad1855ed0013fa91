// npm run suite -- recorded-connect [FILE.jsonl.gz ...]
// Runs recorded results of Java's converters, transforms and predicates through the build. Default: the cases of the tests.
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openChecker, readCases } from './run-case.js';

const given = process.argv.slice(2).map((path) => resolve(process.env.INIT_CWD ?? '', path));
const fixture = fileURLToPath(new URL('../../fixtures/connect/cases.jsonl.gz', import.meta.url));

const cases = (given.length > 0 ? given : [fixture]).flatMap((path) => {
  try {
    return readCases(path);
  } catch (error) {
    console.error(`cannot read ${path}: ${error.message}`);
    return process.exit(2);
  }
});
const check = await openChecker((name) => import(`../../../dist/connect/data/${name}.js`));
let failedCount = 0;
for (const testCase of cases) {
  const difference = check(testCase);
  if (difference === null) continue;
  failedCount++;
  console.log(`${testCase.id} (${testCase.class ?? 'pipeline'}): ${difference}`);
}
console.log(`${cases.length} cases, ${failedCount} failed`);
process.exitCode = failedCount === 0 && cases.length > 0 ? 0 : 1;
