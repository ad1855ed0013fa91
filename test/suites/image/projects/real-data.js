// Tests that the records of a real Apache Kafka survive `odradek compose`, wherever its container keeps them.
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../../support/run.js';
import { apacheBroker, buildApacheImage } from './apache-image.js';
import { CLIENT_IMAGE, OLDEST_COMPOSE, Project } from './project.js';

const DATA = '/var/lib/kafka/data';
const REFUSED = { exitCode: 1 };
const APP = { image: CLIENT_IMAGE, profiles: ['tools'] };

export const realDataCases = [
  ['a named volume', { logDir: DATA, volume: `data:${DATA}`, outlivesContainer: true }],
  ['a bind mount', { logDir: DATA, volume: `./data:${DATA}`, outlivesContainer: true }],
  ['an anonymous volume', { logDir: DATA }],
  ["the container's own layer", { logDir: '/tmp/kraft-combined-logs' }],
  [
    'a named volume in the long syntax, with the oldest Compose',
    {
      logDir: DATA,
      volume: { type: 'volume', source: 'data', target: `${DATA}/` },
      outlivesContainer: true,
      compose: OLDEST_COMPOSE,
    },
  ],
].map(([where, place]) => ({
  name: `odradek compose: Apache Kafka's records survive in ${where}`,
  isLong: true,
  run: () => keepRecords(place),
}));

async function keepRecords({ logDir, volume, outlivesContainer, compose }) {
  await buildApacheImage();
  const kafka = { ...apacheBroker({ KAFKA_LOG_DIRS: logDir }), volumes: volume ? [volume] : [] };
  const project = new Project(
    { 'compose.yaml': { services: { kafka, app: APP }, volumes: { data: {} } } },
    compose,
  );
  mkdirSync(join(project.directory, 'data'));
  chmodSync(join(project.directory, 'data'), 0o777);
  await project.use(async () => {
    await project.docker('up --detach');
    assert.match(await project.docker('run --rm app kafka:9092 orders 1 real'), /read real$/m);
    await expectRefusals(project, ['up --detach', 'down --volumes']);
    assert.match(
      await project.odradek('run --rm app kafka:9092 orders 1 ours', REFUSED),
      /could write to the real broker/,
    );
    assert.match(
      await project.odradek(`-p ${project.name} exec kafka true`, { ...REFUSED, cwd: tmpdir() }),
      /may hold real Kafka's data. Name the project's file/,
    );
    await project.docker('stop');
    await expectRefusals(project, [
      'up --detach',
      'create',
      'start',
      'rm --force',
      'down',
      'down --volumes',
    ]);
    if (outlivesContainer) {
      await project.docker('down');
      await useOdradek(project, '', String(volume).startsWith('./'));
    } else {
      await useOdradek(project, `-p ${project.name}-odradek `);
    }
    await project.docker('up --detach');
    assert.match(
      await project.docker('run --rm app kafka:9092 orders 2 again'),
      /read real,again$/m,
    );
    // The files of a bind mount belong to the container's user, so only it can delete them.
    await project.docker(`exec -T kafka bash -c`.split(' ').concat(`chmod -R a+rwX ${logDir}/*`));
  });
}

async function expectRefusals(project, lines) {
  for (const line of lines)
    assert.match(
      await project.odradek(line, REFUSED),
      /may hold real Kafka's data:\n.*-kafka-1 \(apache/,
    );
}

/** Runs Odradek on the same file, and leaves a container for the next `docker compose up` to replace, if it shares the project. */
async function useOdradek(project, options = '', isBindMount = false) {
  const odradek = (line, more) => project.odradek(`${options}${line}`, more);
  const before = listFiles(project.directory);
  await odradek('up --detach');
  assert.match(await odradek('run --rm app kafka:9092 orders 1 ours'), /read ours$/m);
  // After this error, Compose would ignore the files, and delete every volume with the project's label.
  const byVariable = { ...REFUSED, env: { COMPOSE_PROJECT_NAME: project.name } };
  assert.match(await odradek('down --volumes kafka typo', byVariable), /typo/);
  const output = await odradek(
    `${project.composeVersion === OLDEST_COMPOSE ? '' : '--all-resources '}down --volumes`,
  );
  // Kafka's records would outlive that command in a bind mount, so Odradek's do too.
  const [advice] = /docker volume rm .*/.exec(output) ?? [];
  assert.equal(advice !== undefined, isBindMount, output);
  if (isBindMount) await project.type(advice);
  assert.doesNotMatch(
    await run('docker', ['volume', 'ls', '--quiet']),
    new RegExp(`${project.name}.*odradek`),
  );
  if (options === '') await odradek('up --detach');
  assert.deepEqual(listFiles(project.directory), before);
}

function listFiles(directory) {
  return readdirSync(directory, { recursive: true }).map((it) => [
    it,
    statSync(join(directory, it)).mtimeMs,
  ]);
}
