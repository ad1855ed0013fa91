// Runs three combined broker and controller nodes, one process each. While a producer with acks=all is running, the
// active controller and partition leaders are killed with SIGKILL and restarted, and a topic is created during each
// outage. At the end, every topic must exist, and every acknowledged record must be present once and in order. The time
// of each topic creation is reported but not asserted, because machines differ.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { freePort } from '../../../support/free-port.js';
import { launcher } from '../../../support/process/odradek.js';
import { checkSendfileUse, sendfileConfigs } from '../../../support/sendfile-use.js';
import { until } from '../../../support/until.js';
import { Producer } from '../producer.js';
import { tryCase } from '../run-case.js';
import { threeNodes } from './three-nodes.js';

const run = promisify(execFile);
const KILLS = ['controller', 'leader', 'controller', 'leader'];
const ACKED_BETWEEN = 5000;
/** Makes the log of each partition large enough for its leader to load sendfile. */
const VALUE_BYTES = 500;

async function odradek(...args) {
  const { stdout } = await run(process.execPath, [launcher, ...args, '--json'], {
    timeout: 30_000,
  });
  return JSON.parse(stdout);
}

/** Returns the node id of the active controller, or of the leader of the topic's first partition. */
async function findLeaderId(kind, bootstrap, topic) {
  if (kind === 'controller') {
    return (await odradek('quorum', 'describe', '-b', bootstrap)).partition.leaderId;
  }
  const [described] = await odradek('topics', 'describe', topic, '-b', bootstrap);
  return described.partitions[0].leader;
}

/** Returns the node to kill. It retries, because the CLI times out quickly while an election is in progress. */
async function findVictim(kind, nodes, bootstrap, topic) {
  let said = '';
  const find = async () => {
    said = await findLeaderId(kind, bootstrap, topic).catch((error) => error.message);
    return nodes.find(({ id }) => id === said);
  };
  return await until(`a ${kind}`, 30_000, find).catch((error) => {
    throw new Error(`${error.message}: ${said}`);
  });
}

async function killCase(context, python, hasSendfile) {
  const configsOf = async () => sendfileConfigs(hasSendfile, await freePort());
  const cluster = await threeNodes(context.directory, configsOf);
  const { all: nodes, bootstrap } = cluster;
  let producer;
  try {
    await cluster.serveAll();
    producer = new Producer(python, bootstrap, context.suite, { VALUE_BYTES });
    const createdIn = [];
    for (const [at, kind] of KILLS.entries()) {
      await producer.ackedMore(ACKED_BETWEEN);
      const victim = await findVictim(kind, nodes, bootstrap, `${context.suite}-idempotent`);
      await victim.kill();
      const startMs = performance.now();
      const other = nodes.find((node) => node !== victim);
      await odradek('topics', 'create', `t${at}`, '-r', '3', '-p', '3', '-b', other.bootstrap);
      createdIn.push(`${kind} ${Math.round(performance.now() - startMs)} ms`);
      await producer.ackedMore(ACKED_BETWEEN);
      await victim.start().serving();
    }
    const summary = `${await producer.finish()}, ${await checkSendfileUse(nodes.map(({ configs }) => configs))}`;
    const names = (await odradek('topics', 'list', '-b', bootstrap)).map((it) => it.name ?? it);
    for (const at of KILLS.keys()) {
      if (!names.includes(`t${at}`)) throw new Error(`topic t${at} is lost: there is ${names}`);
    }
    const stoppedIn = [];
    for (const node of nodes) stoppedIn.push(await node.stop());
    return `${summary}; created after kill of ${createdIn.join(', ')}; stopped in ${stoppedIn.join(', ')} ms`;
  } catch (error) {
    console.log(`${cluster.logTails()}\n--- the producer\n${producer?.tail()}`);
    throw error;
  } finally {
    await Promise.all([producer?.kill(), cluster.killAll()]);
  }
}

export function runClusterKillSuite(context, python, hasSendfile) {
  return tryCase(context, 'kills', () => killCase(context, python, hasSendfile));
}
