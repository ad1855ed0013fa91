// Tests `odradek.group.quick.restart` with the member programs of group-matrix.js. They reach the broker through a proxy,
// which can cut connections, and which raises each session timeout above the test's deadline. A successor that gets a
// record has therefore not waited for a session.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from '../../../support/free-port.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { tryCase } from '../run-case.js';
import { connectKafkaJs } from './group-matrix.js';

const JOIN_GROUP = 11;
const CONSUMER_GROUP_HEARTBEAT = 68;
const DEADLINE_MS = 60_000;
const SESSION_TIMEOUT_MS = 600_000;
/** Longer than the second that a member has to reconnect while others wait for it. */
const OUTAGE_MS = 1500;

class GroupProxy {
  sockets = new Set();
  groupId = '';
  /** New connections carry no data until this resolves. */
  outage = null;
  /** Runs before the first request to join on a new connection is forwarded. */
  beforeJoin = null;
  server = createServer({ noDelay: true }, (socket) => {
    this.serve(socket).catch(() => socket.destroy());
  });

  async serve(socket) {
    const broker = connect({ host: '127.0.0.1', port: this.brokerPort, noDelay: true });
    let { beforeJoin } = this;
    this.sockets.add(socket);
    socket.on('error', () => {}).on('close', () => broker.destroy());
    broker.on('error', () => socket.destroy()).pipe(socket);
    await this.outage;
    let bytes = Buffer.alloc(0);
    for await (const chunk of socket) {
      bytes = Buffer.concat([bytes, chunk]);
      while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE(0)) {
        const frame = bytes.subarray(0, 4 + bytes.readInt32BE(0));
        bytes = bytes.subarray(frame.length);
        const apiKey = frame.readInt16BE(4);
        if (apiKey === JOIN_GROUP) this.raiseTimeouts(frame);
        if (apiKey === JOIN_GROUP || apiKey === CONSUMER_GROUP_HEARTBEAT) {
          await beforeJoin?.();
          beforeJoin = null;
        }
        broker.write(frame);
      }
    }
  }

  /** In JoinGroup, the session timeout and the rebalance timeout follow the group id, which follows the client id. */
  raiseTimeouts(frame) {
    const at = frame.indexOf(this.groupId, 14 + frame.readInt16BE(12)) + this.groupId.length;
    frame.writeInt32BE(SESSION_TIMEOUT_MS, frame.writeInt32BE(SESSION_TIMEOUT_MS, at));
  }
}

/** The members of one client in a group. The group and its topic are both called `name`. */
class Application {
  members = [];

  constructor(name, program, { proxy, producer, bootstrap }) {
    Object.assign(this, { name, program, proxy, producer, bootstrap });
    proxy.groupId = name;
  }

  start() {
    const { name, program, bootstrap } = this;
    const environment = { BOOTSTRAP: bootstrap, GROUP: name, TOPIC: name };
    const member = new Program(name, program, environment, ([event]) => {
      if (event === 'record') member.recordAtMs ??= performance.now();
      if (event === 'committed') member.hasCommitted = true;
      return event === 'record' || event === 'committed';
    });
    this.members.push(member);
    return member;
  }

  /** Produces to both partitions until each member has read and committed. */
  async progress(...members) {
    for (const member of members) Object.assign(member, { recordAtMs: null, hasCommitted: false });
    await until('the members to consume', DEADLINE_MS, async () => {
      for (const member of members) member.assertAlive();
      const messages = [0, 1].map((partition) => ({ partition, value: 'x' }));
      await this.producer.send({ topic: this.name, messages });
      return members.every((it) => it.recordAtMs !== null && it.hasCommitted);
    });
  }

  async groups(action, ...more) {
    const args = [launcher, 'groups', action, this.name, '-b', this.bootstrap, '--json', ...more];
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  }

  async assignment() {
    const [{ members }] = [await this.groups('describe')].flat();
    return Object.fromEntries(members.map((it) => [it.memberId, it]));
  }

  /** Kills `predecessor` at the worst moment, when its successor joins, so that the client's startup hides no wait. */
  async restart(predecessor) {
    let killed;
    this.proxy.beforeJoin = () => (killed ??= predecessor.kill().then(() => performance.now()));
    const successor = this.start();
    await this.progress(successor).finally(() => (this.proxy.beforeJoin = null));
    return { successor, waitedMs: successor.recordAtMs - (await killed) };
  }

  async run() {
    const { proxy } = this;
    proxy.sockets.clear();
    const first = this.start();
    await this.progress(first);
    const { successor, waitedMs } = await this.restart(first);

    const sockets = [...proxy.sockets];
    const other = this.start();
    await this.progress(other);
    await this.progress(successor, other);
    const before = await this.assignment();
    const said = [successor, other].flatMap((it) => it.said).join('\n');
    assert.equal(Object.keys(before).length, 2, `the group lacks a member. They said:\n${said}`);
    proxy.outage = sleep(OUTAGE_MS);
    for (const socket of sockets) socket.destroy();
    await proxy.outage;
    await this.progress(successor, other);
    assert.deepEqual(await this.assignment(), before);

    await this.kill();
    await this.groups('reset-offsets', '--all-topics', '--to-earliest', '--execute');
    return waitedMs;
  }

  kill() {
    return Promise.all(this.members.map((member) => member.kill()));
  }
}

/** `clients` lists pairs of a name and the command that starts a member. */
async function runQuickRestartSuite(context, clients) {
  const proxy = new GroupProxy();
  await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
  const bootstrap = `127.0.0.1:${proxy.server.address().port}`;
  const configs = {
    'advertised.listeners': `PLAINTEXT://${bootstrap}`,
    'num.partitions': '2',
    'odradek.group.quick.restart': 'true',
    'group.consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
    'group.consumer.max.session.timeout.ms': SESSION_TIMEOUT_MS,
  };
  proxy.brokerPort = await freePort();
  context.server = await startTarget(context.target, join(context.directory, 'data'), {
    port: proxy.brokerPort,
    configs,
  });
  const producer = connectKafkaJs(bootstrap).producer();
  await producer.connect();
  for (const [name, program] of clients) {
    const application = new Application(name, program, { proxy, producer, bootstrap });
    await tryCase(context, name, async () => {
      await producer.send({ topic: name, messages: [{ value: 'x' }] });
      return `first record ${Math.round(await application.run())} ms after the kill`;
    });
    await application.kill();
  }
  await producer.disconnect();
  proxy.server.close();
}

/** Defines a suite that restarts the members of `clients()`, which is called after the installation of `step`. */
function quickRestartSuite(step, clients) {
  const run = (context) => runQuickRestartSuite(context, Object.entries(clients()));
  return {
    name: `quick-restart-${step}`,
    needs: ['node', step],
    targets: ['odradek'],
    waits: step !== 'java',
    run,
  };
}

export const quickRestartSuites = ({ python, go, javaProgram }) => [
  quickRestartSuite('node', () => ({ kafkajs: [process.execPath, ['node/group-kafkajs.js']] })),
  quickRestartSuite('python', () => ({
    'librdkafka-classic': [python(), ['python/group_confluent.py', 'classic']],
    'librdkafka-consumer': [python(), ['python/group_confluent.py', 'consumer']],
    aiokafka: [python(), ['python/group_aiokafka.py']],
  })),
  quickRestartSuite('go', () => ({
    'franz-go-classic': [go('franz-go'), ['member', 'classic']],
    'franz-go-consumer': [go('franz-go'), ['member', 'consumer']],
    'kafka-go': [go('kafka-go'), ['member']],
  })),
  quickRestartSuite('java', () => ({
    'java-classic': javaProgram('GroupMember', 'range'),
    'java-consumer': javaProgram('GroupMember', 'consumer'),
  })),
];
