// Follows the guide to backups through lost disks, with a static and a dynamic quorum.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../support/run.js';
import { until } from '../../support/until.js';
import { chartNodes, systemdNodes } from './deployments.js';
import { clientOf, consumeDuring, produceDuring, withAdmin } from './load.js';
import { TIMEOUT_MS, withNodes } from './local-nodes.js';
import { backupScripts, untilConsumed } from './services.js';

const CONFIG = '/etc/odradek/server.properties';
const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw';

const STATIC = { name: 'static', edit: (text) => text, format() {}, join() {} };

/** Built as in the guide to clusters. */
const DYNAMIC = {
  name: 'dynamic',
  edit: (text) => text.replace('quorum.voters=', 'quorum.bootstrap.servers=').replace(/\d@/g, ''),
  async format(nodes) {
    for (const node of nodes)
      await shell(
        node,
        `odradek format -t $CLUSTER_ID -c "$CONFIG" ${node === nodes[0] ? '--standalone' : '-N'}`,
      );
  },
  async join([first, ...others]) {
    for (const node of others)
      await shell(node, `odradek quorum add-voter -c "$CONFIG" -b ${first.address}`);
  },
};

/** The metadata is in the second directory, which the guide's scripts reach last. */
const TWO_DIRECTORIES = {
  ...DYNAMIC,
  directories: ['a', 'b'],
  edit: (text) =>
    DYNAMIC.edit(text).replace(/^log\.dirs=(.*)$/m, 'log.dirs=$1/a,$1/b\nmetadata.log.dir=$1/b'),
};

export const lostDiskCases = [
  ...[STATIC, DYNAMIC].flatMap((quorum) => [
    {
      name: `the guide replaces a disk of a ${quorum.name} quorum`,
      isLong: quorum === STATIC,
      run: () => withQuorum(quorum, replaceDisk),
    },
    {
      name: `the guide recovers a ${quorum.name} quorum from the only surviving disk`,
      isLong: quorum === DYNAMIC,
      run: () => withQuorum(quorum, (nodes) => recoverFromSurvivor(nodes, quorum)),
    },
  ]),
  {
    name: 'the guide replaces one of two disks',
    isLong: true,
    run: () => withQuorum(TWO_DIRECTORIES, (nodes) => replaceDisk(nodes, 'b')),
  },
  {
    name: 'the guide recovers nodes with two log directories from a survivor',
    isLong: true,
    run: () => withQuorum(TWO_DIRECTORIES, (nodes) => recoverFromSurvivor(nodes, TWO_DIRECTORIES)),
  },
  {
    name: 'the guide keeps the records of both sides after two voters were rolled back',
    isLong: true,
    run: () => withQuorum(STATIC, recoverFromRollback),
  },
  {
    name: "the chart's nodes with empty disks wait for the survivor",
    isLong: true,
    run: async () => withNodes(await chartNodes('--set', 'nodes=3'), waitForSurvivor),
  },
];

/** Without the unanimous bootstrap of the deployment file, two empty nodes can form a second cluster. */
function withQuorum(quorum, use) {
  const descriptions = systemdNodes('three-nodes.properties', 3).map((node) => ({
    ...node,
    files: {
      [CONFIG]: quorum.edit(node.files[CONFIG]).replace('unanimous=true', 'unanimous=false'),
    },
  }));
  const joinAndUse = async (nodes) => {
    await quorum.join(nodes);
    await use(nodes);
  };
  return withNodes(descriptions, joinAndUse, quorum.format);
}

function shell({ directory, volume, env }, script, variables = {}) {
  const paths = { DATA: volume, CONFIG: join(directory, CONFIG), ASIDE: join(directory, 'aside') };
  return run('sh', ['-ec', script], {
    cwd: directory,
    env: { PATH: env.PATH, CLUSTER_ID, ...paths, ...variables },
  });
}

function wipe({ volume }, subdirectory = '') {
  rmSync(join(volume, subdirectory), { recursive: true });
  mkdirSync(join(volume, subdirectory));
}

function createTopic(nodes, topic) {
  const topics = [{ topic, replicationFactor: nodes.length }];
  return withAdmin(clientOf(nodes), (admin) => admin.createTopics({ topics }));
}

async function produceOrders(nodes) {
  await createTopic(nodes, 'orders');
  return produceDuring(clientOf(nodes), 'orders', async () => {});
}

function untilHealthy({ adminAddress }) {
  const isOk = (check) =>
    fetch(`http://${adminAddress}/health/${check}`).then(
      ({ ok }) => ok,
      () => false,
    );
  return until(
    'both health checks',
    TIMEOUT_MS,
    async () => (await isOk('in-sync')) && isOk('cluster'),
    100,
  );
}

function launchUntilWaiting(node) {
  node.launch();
  return node.process.printed(/waiting for the metadata quorum/, TIMEOUT_MS);
}

async function replaceDisk(nodes, subdirectory) {
  const [first, second, third] = nodes;
  const saved = await produceOrders(nodes);
  await third.kill();
  wipe(third, subdirectory);
  await shell(third, backupScripts().replaceDisk);
  await third.start();
  await untilHealthy(third);
  await untilConsumed(clientOf(nodes), 'check', saved);
  await first.stop();
  await createTopic([second, third], 'later');
}

async function recoverFromSurvivor(nodes, quorum) {
  const lost = nodes.slice(0, 2);
  const saved = await produceOrders(nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  for (const node of lost) wipe(node);
  await quorum.format(lost);
  await Promise.all(lost.map((node) => node.start()));
  await createTopic(lost, 'other');
  await returnToSurvivor(nodes, quorum);
  await untilConsumed(clientOf(nodes), 'check', saved);
}

async function recoverFromRollback(nodes) {
  const rolledBack = nodes.slice(0, 2);
  const copyOf = ({ directory }) => join(directory, 'copy');
  await Promise.all(nodes.map((node) => node.stop()));
  for (const node of rolledBack) cpSync(node.volume, copyOf(node), { recursive: true });
  await Promise.all(nodes.map((node) => node.start()));
  const saved = await produceOrders(nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  for (const node of rolledBack) {
    wipe(node);
    cpSync(copyOf(node), node.volume, { recursive: true });
  }
  await Promise.all(rolledBack.map((node) => node.start()));
  await createTopic(rolledBack, 'orders');
  const variables = { ODRADEK_BOOTSTRAP_SERVERS: nodes[0].address };
  await shell(nodes[0], 'echo forked | odradek produce orders --partition 0', variables);
  await returnToSurvivor(nodes, STATIC);
  await untilConsumed(clientOf(nodes), 'check', saved);

  await createTopic(nodes, 'recovered');
  const OLD = join(nodes[0].directory, 'aside');
  await shell(nodes[0], backupScripts().copyRecords, { ...variables, OLD });
  await consumeDuring(clientOf(nodes), 'copy', 'recovered', (values) =>
    until('the record of the other side', TIMEOUT_MS, () => values.has('forked')),
  );
}

/** Starts the third node beside two that run in another history, and recovers the cluster from it. */
async function returnToSurvivor(nodes, { directories = [''] }) {
  const [lost, survivor] = [nodes.slice(0, 2), nodes[2]];
  await assert.rejects(survivor.start());
  assert.match(survivor.process.output, /another metadata history/);
  assert.equal(await survivor.process.ended, 1);

  await Promise.all(lost.map((node) => node.stop()));
  const VOTERS = /--initial-controllers ([^`]+)/.exec(survivor.process.output)?.[1] ?? '';
  for (const node of lost) {
    for (const name of directories) {
      const paths = { DATA: join(node.volume, name), ASIDE: join(node.directory, `aside${name}`) };
      await shell(node, backupScripts().recover, { VOTERS, ...paths });
    }
  }
  await launchUntilWaiting(survivor);
  await Promise.all(lost.map((node) => node.start()));
  await untilHealthy(survivor);
  assert.deepEqual(await withAdmin(clientOf(nodes), (admin) => admin.listTopics()), ['orders']);
}

async function waitForSurvivor(nodes) {
  const lost = nodes.slice(0, 2);
  const saved = await produceOrders(nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  for (const node of lost) wipe(node);
  await Promise.all(lost.map(launchUntilWaiting));
  await nodes[2].start();
  await Promise.all(nodes.map(untilHealthy));
  await untilConsumed(clientOf(nodes), 'check', saved);
}
