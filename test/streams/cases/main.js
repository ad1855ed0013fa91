// npm run suite -- recorded-streams [FILE.jsonl.gz ...]
// Runs cases with the answers of Apache Kafka Streams through the built package. Default: the cases of the tests.
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as api from 'odradek/streams';
import { findDifference, readCases, runCase } from './run-case.js';

const given = process.argv.slice(2).map((path) => resolve(process.env.INIT_CWD ?? '', path));
const shared = fileURLToPath(new URL('../../fixtures/streams/cases.jsonl.gz', import.meta.url));

const cases = (given.length > 0 ? given : [shared]).flatMap((path) => {
  try {
    return readCases(path);
  } catch (error) {
    console.error(`cannot read ${path}: ${error.message}`);
    return process.exit(2);
  }
});
let failedCount = 0;
for (const testCase of cases) {
  const difference = await runCase(api, testCase)
    .then((actual) => findDifference(testCase, actual))
    .catch((error) => error.stack);
  if (difference === null) continue;
  failedCount++;
  console.log(`case ${testCase.number} (${testCase.family}): ${difference}`);
}
console.log(`${cases.length} cases, ${failedCount} failed`);
process.exitCode = failedCount === 0 && cases.length > 0 ? 0 : 1;
