// Runs the required cases of the official JSON Schema Test Suite, which is not part of this project:
//
//     npm run suite -- json-schema PATH
//
// PATH is a checkout of github.com/json-schema-org/JSON-Schema-Test-Suite, or a tar archive of its `tests` directory.
// Each schema must pass the registry's parser, and each instance must get the expected result from the record encoder.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openDataCodec } from '../../../dist/schema/core/data/data-codec.js';
import { InvalidRecordError } from '../../../dist/schema/core/parsed-schema.js';
import { parseSchema } from '../../../dist/schema/core/schema.js';

const DRAFTS = {
  draft4: 'http://json-schema.org/draft-04/schema#',
  draft6: 'http://json-schema.org/draft-06/schema#',
  draft7: 'http://json-schema.org/draft-07/schema#',
  'draft2019-09': 'https://json-schema.org/draft/2019-09/schema',
  'draft2020-12': 'https://json-schema.org/draft/2020-12/schema',
};
/** The suite's own server, and the meta-schemas. */
const REMOTE = /localhost:1234|"\$ref":"https?:\/\/json-schema\.org/;

/** Returns the group's codec, or null if its schema needs a document that it does not contain. */
function openSchema(schema, draft) {
  const text = JSON.stringify(
    typeof schema === 'object' ? { $schema: DRAFTS[draft], ...schema } : schema,
  );
  if (schema.$schema?.includes('localhost')) return null;
  try {
    parseSchema('JSON', text, []);
    return openDataCodec('JSON', text, []);
  } catch (error) {
    if (REMOTE.test(text) && /Cannot resolve \$ref/.test(error.message)) return null;
    return {
      encode() {
        throw error;
      },
    };
  }
}

/** Returns true, false, or the message of an unexpected error. */
function isValid(codec, data) {
  try {
    codec.encode(JSON.stringify(data));
    return true;
  } catch (error) {
    return error instanceof InvalidRecordError ? false : error.message;
  }
}

function runDraft(directory, draft) {
  const counts = { passed: 0, failed: 0, remote: 0 };
  for (const file of readdirSync(directory).filter((name) => name.endsWith('.json'))) {
    for (const group of JSON.parse(readFileSync(join(directory, file), 'utf8'))) {
      const codec = openSchema(group.schema, draft);
      for (const { description, data, valid } of group.tests) {
        const result = codec === null ? null : isValid(codec, data);
        const outcome = result === null ? 'remote' : result === valid ? 'passed' : 'failed';
        counts[outcome]++;
        if (outcome === 'failed')
          console.log(`FAIL ${draft}/${file}: ${group.description}: ${description}: ${result}`);
      }
    }
  }
  console.log(
    `${draft}: ${counts.passed} of ${counts.passed + counts.failed}; ${counts.remote} need a remote document`,
  );
  return counts;
}

function runSuite(root) {
  const results = Object.keys(DRAFTS).map((draft) => runDraft(join(root, 'tests', draft), draft));
  const [passed, failed] = ['passed', 'failed'].map((name) =>
    results.reduce((sum, counts) => sum + counts[name], 0),
  );
  console.log(`${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
}

const path = process.argv[2] ?? '';
const archive = [join(path, 'tests.tar.gz'), path].find(
  (it) => existsSync(it) && statSync(it).isFile(),
);
if (archive !== undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'json-schema-suite-'));
  try {
    execFileSync('tar', ['-xf', archive, '-C', directory]);
    runSuite(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
} else if (path !== '' && existsSync(join(path, 'tests'))) {
  runSuite(path);
} else {
  console.error('usage: npm run suite -- json-schema PATH_OF_THE_TEST_SUITE');
  process.exitCode = 2;
}
