// `odradek/streams` from the packed file in an empty project, with and without its optional peer `lmdb`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../support/run.js';
import { here, ownNode, packedFile, run } from './project.js';

const { devDependencies } = JSON.parse(readFileSync(join(here, '../../package.json'), 'utf8'));

const PROGRAM = `
import { startTestBroker } from 'odradek/testing';
import { streams, text, topic } from 'odradek/streams';

const kafka = await startTestBroker({ timeoutMs: 120_000, topics: { in: { records: [{ key: 'k', value: 'v' }] } } });
const app = streams('installed');
const counts = app.stream(topic('in', { key: text, value: text })).groupByKey().count({ name: 'counts' });
for (const stateDir of [undefined, 'state']) {
  try {
    const running = await app.start({ bootstrapServers: kafka.bootstrapServers, stateDir, compression: 'lz4' });
    await kafka.group('installed').caughtUp();
    console.log(await running.query(counts).get('k'));
    await running.close();
  } catch (error) {
    console.log(error.message);
  }
}
await kafka.stop();
`;

async function check() {
  const cwd = temporaryDirectory();
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }\n');
  writeFileSync(join(cwd, 'main.mjs'), PROGRAM);
  for (const [spec, expected] of [
    [await packedFile(), /^1\nthe option "stateDir" needs the package lmdb/],
    [`lmdb@${devDependencies.lmdb}`, /^1\n1\n$/],
  ]) {
    await run('npm', ['install', '--prefer-offline', spec], { cwd });
    const output = await run(process.execPath, ['main.mjs'], { cwd });
    if (!expected.test(output)) throw new Error(`expected ${expected}, but got: ${output}`);
  }
}

export const streamsCases = [
  {
    table: 'streams',
    row: 'without and with lmdb',
    column: `Node ${ownNode}`,
    isQuick: true,
    run: check,
  },
];
