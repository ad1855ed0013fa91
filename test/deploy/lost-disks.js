// Follows the guide to backups through lost disks, with a static and a dynamic quorum.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../support/run.js';
import { until } from '../support/until.js';
import { chartNodes, systemdNodes } from './deployments.js';
import { clientOf, produceDuring, withAdmin } from './load.js';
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

function wipe({ volume }) {
  rmSync(volume, { recursive: true });
  mkdirSync(volume);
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
  node.output = '';
  node.launch();
  const isWaiting = () => node.output.includes('waiting for the metadata quorum');
  return until(() => `the node to wait:\n${node.output}`, TIMEOUT_MS, isWaiting);
}

async function replaceDisk(nodes) {
  const [first, second, third] = nodes;
  const saved = await produceOrders(nodes);
  await third.kill();
  wipe(third);
  await shell(third, backupScripts().replaceDisk);
  await third.start();
  await untilHealthy(third);
  await untilConsumed(clientOf(nodes), 'check', saved);
  await first.stop();
  await createTopic([second, third], 'later');
}

async function recoverFromSurvivor(nodes, quorum) {
  const [lost, survivor] = [nodes.slice(0, 2), nodes[2]];
  const saved = await produceOrders(nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  lost.forEach(wipe);
  await quorum.format(lost);
  await Promise.all(lost.map((node) => node.start()));
  await createTopic(lost, 'other');
  await assert.rejects(survivor.start(), /another metadata history/);
  assert.deepEqual(await survivor.exited, [1, null]);

  await Promise.all(lost.map((node) => node.stop()));
  const VOTERS = /--initial-controllers ([^`]+)/.exec(survivor.output)?.[1] ?? '';
  for (const node of lost) await shell(node, backupScripts().recover, { VOTERS });
  await launchUntilWaiting(survivor);
  await Promise.all(lost.map((node) => node.start()));
  await untilHealthy(survivor);
  assert.deepEqual(await withAdmin(clientOf(nodes), (admin) => admin.listTopics()), ['orders']);
  await untilConsumed(clientOf(nodes), 'check', saved);
}

async function waitForSurvivor(nodes) {
  const lost = nodes.slice(0, 2);
  const saved = await produceOrders(nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  lost.forEach(wipe);
  await Promise.all(lost.map(launchUntilWaiting));
  await nodes[2].start();
  await Promise.all(nodes.map(untilHealthy));
  await untilConsumed(clientOf(nodes), 'check', saved);
}
