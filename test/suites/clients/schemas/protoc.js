// The registry's Protobuf compiler against protoc, and its tags against Confluent's Python serializer.
//
//   PROTOC_FULL=1   compares all 8,000 files of googleapis and 2,000 random ones
//   UPDATE=1        records protoc's output for `npm test`
import { deepStrictEqual, ok } from 'node:assert';
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import {
  INVALID_FILES,
  RECORDED_ANSWERS,
  randomFiles,
  sampleSets,
} from '../../../schema/core/protobuf/cases.js';
import { ProtocComparison } from '../../../schema/core/protobuf/protoc-comparison.js';
import { startTarget } from '../../../support/process/target.js';
import { tryCase } from '../run-case.js';
import { withOwnServer } from './own-server.js';

const isFull = process.env['PROTOC_FULL'] === '1';
const GOOGLEAPIS_STEP = isFull ? 1 : 32;
const RANDOM_FILES = isFull ? 2000 : 60;

/** @param venv The directory that the step `protoc` of `prepare.sh` fills. */
export async function runProtocSuite(context, venv) {
  const protoc = new Protoc(venv, context.directory);
  const googleapis = join(venv, 'googleapis');
  const cases = {
    'well-known-types': () => protoc.compare([protoc.include], protosIn(protoc.include, 'google')),
    'common-protos': () => protoc.compare([protoc.packages], protosIn(protoc.packages, 'google')),
    googleapis: () => {
      const names = protosIn(googleapis, 'google').filter(
        (name) => !name.startsWith('google/protobuf/'),
      );
      return protoc.compare(
        [googleapis],
        names.filter((_, index) => index % GOOGLEAPIS_STEP === 0),
      );
    },
    random: () => {
      const files = randomFiles(100, RANDOM_FILES);
      return protoc.compare([protoc.write(files)], Object.keys(files));
    },
    'built-in-files': () => compareBuiltIns(protoc),
    'invalid-files': () => checkInvalidFiles(protoc),
    'recorded-answers': () => checkRecordedAnswers(protoc),
  };
  for (const [name, run] of Object.entries(cases))
    await tryCase(context, name, async () => `${await run()} files`);
  context.server = await startTarget(context.target, join(context.directory, 'data'));
  await withOwnServer(context, ['schema-registry', '--log-level', 'warn'], (url) => {
    const environment = { SCHEMA_REGISTRY: url, PYTHONPATH: 'python' };
    return context.runProgram(protoc.python, ['protoc/masking.py'], environment);
  });
}

function protosIn(root, folder) {
  const names = readdirSync(join(root, folder), { recursive: true });
  return names
    .filter((name) => name.endsWith('.proto'))
    .map((name) => `${folder}/${name}`)
    .sort();
}

/** The built-in `google/type` files define what Google's do. */
async function compareBuiltIns(protoc) {
  const { builtInFiles } = await import('../../../../dist/schema/core/protobuf/built-in-files.js');
  const names = protosIn(protoc.packages, 'google/type');
  const comparison = await protoc.comparison([protoc.packages], names);
  for (const name of names) {
    const { options: _, ...expected } = comparison.toJson(comparison.registry.getFile(name).proto);
    const descriptor = comparison.schemas.serializeProtobufSchema(builtInFiles().get(name), []);
    deepStrictEqual(comparison.decode(descriptor), expected);
  }
  return names.length;
}

/** protoc rejects every file that `npm test` expects the registry to reject. */
async function checkInvalidFiles(protoc) {
  const jobs = INVALID_FILES.map(([text]) => ({
    roots: [protoc.write({ 'a.proto': text })],
    names: ['a.proto'],
  }));
  const { sets } = await protoc.run(jobs);
  deepStrictEqual(
    INVALID_FILES.filter((_, index) => sets[index] !== null),
    [],
  );
  return jobs.length;
}

async function checkRecordedAnswers(protoc) {
  const samples = Object.entries(sampleSets());
  const { sets, errors } = await protoc.run(
    samples.map(([, files]) => ({ roots: [protoc.write(files)], names: Object.keys(files) })),
  );
  ok(!sets.includes(null), errors);
  const answers = Object.fromEntries(
    samples.map(([name], index) => [name, sets[index].toString('base64')]),
  );
  if (process.env['UPDATE'] === '1')
    writeFileSync(RECORDED_ANSWERS, gzipSync(JSON.stringify(answers)));
  const recorded = JSON.parse(gunzipSync(readFileSync(RECORDED_ANSWERS)));
  deepStrictEqual(
    Object.keys(answers).filter((name) => answers[name] !== recorded[name]),
    [],
  );
  return samples.flatMap(([, files]) => Object.keys(files)).length;
}

class Protoc {
  constructor(venv, directory) {
    this.python = join(venv, 'bin', 'python');
    const version = readdirSync(join(venv, 'lib')).find((name) => name.startsWith('python'));
    this.packages = join(venv, 'lib', version, 'site-packages');
    this.include = join(this.packages, 'grpc_tools', '_proto');
    this.directory = directory;
    this.pathCount = 0;
  }

  newPath() {
    return join(this.directory, `protoc-${this.pathCount++}`);
  }

  /** Writes texts by import path, and returns their directory. */
  write(files) {
    const root = this.newPath();
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    }
    return root;
  }

  /** Returns the descriptor set of each job, or null where protoc failed. */
  async run(jobs) {
    const outputs = jobs.map(() => this.newPath());
    const commands = jobs.map(({ roots, names }, index) => [
      ...[this.include, ...roots].map((root) => `--proto_path=${root}`),
      ...['--include_imports', '--retain_options', `--descriptor_set_out=${outputs[index]}`],
      ...names,
    ]);
    const script = join(import.meta.dirname, '..', 'protoc', 'compile.py');
    const running = promisify(execFile)(this.python, [script], { maxBuffer: 1 << 26 });
    running.child.stdin.end(JSON.stringify(commands));
    const { stdout, stderr } = await running;
    const sets = JSON.parse(stdout).map((code, index) =>
      code === 0 ? readFileSync(outputs[index]) : null,
    );
    return { sets, errors: stderr.replace(/^.*warning.*\n/gm, '') };
  }

  async comparison(roots, names) {
    const { sets, errors } = await this.run([{ roots, names }]);
    ok(sets[0] !== null, errors);
    const schemas = await import('../../../../dist/schema/core/schema.js');
    const read = (name) =>
      readFileSync(roots.map((root) => join(root, name)).find(existsSync), 'utf8');
    return new ProtocComparison(schemas, sets[0], read);
  }

  /** Throws for the first file whose descriptor differs. Returns the number of files. */
  async compare(roots, names) {
    ok(names.length > 0, 'found no files');
    const comparison = await this.comparison(roots, names);
    for (const name of names) {
      try {
        comparison.check(name);
      } catch (error) {
        throw new Error(`${name}: ${error.message}`);
      }
      // Other suites share this process.
      await setImmediate();
    }
    return names.length;
  }
}
