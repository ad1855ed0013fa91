// Adds and removes a listener at run time. `--target kafka` compares Apache Kafka's results and messages.
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { untilSucceeds } from '../../../support/until.js';
import { runCase } from '../run-case.js';
import { withCluster } from './quorum.js';
import { QuorumCluster } from './quorum-cluster.js';

const MAP = 'listener.security.protocol.map';
const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

/** Runs a command, and throws unless its exit code and its output are as expected. */
async function expectOutput(pattern, exitCode, command, args) {
  const output = await run(command, args, { exitCode, timeoutMs: startTimeoutMs });
  if (!pattern.test(output)) throw new Error(`expected ${pattern}, but got: ${output}`);
}

/** A broker of the target's kind, with Apache Kafka as its controller. */
class Broker {
  constructor(node, port) {
    this.node = node;
    this.port = port;
    this.own = `PLAINTEXT://127.0.0.1:${node.ports.broker}`;
  }

  /** Changes configs, of which a null one is deleted. With `error`, the broker must reject the change. */
  alter(changes, error) {
    const options = Object.entries(changes).flatMap(([key, value]) =>
      value === null ? ['--delete', key] : ['--set', `${key}=${value}`],
    );
    const target = ['-b', this.node.bootstrap, '--broker', String(this.node.id)];
    const args = [launcher, 'configs', 'alter', ...target, ...options];
    return expectOutput(error ?? /^/, error === undefined ? 0 : 1, process.execPath, args);
  }

  adding(protocol, password) {
    return {
      listeners: `${this.own},ADDED://127.0.0.1:${this.port}`,
      [MAP]: `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ADDED:${protocol}`,
      'listener.name.added.sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.added.plain.sasl.jaas.config': `${MODULE} user_alice="${password}";`,
    };
  }

  /** Waits until kcat's metadata request to the added listener has this outcome. */
  expectMetadata(password, pattern, exitCode) {
    const settings = [
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=PLAIN',
      'sasl.username=alice',
      `sasl.password=${password}`,
    ];
    const args = [
      '-b',
      `127.0.0.1:${this.port}`,
      '-L',
      '-m',
      '3',
      ...settings.flatMap((it) => ['-X', it]),
    ];
    return untilSucceeds(String(pattern), startTimeoutMs, () =>
      expectOutput(pattern, exitCode, 'kcat', args),
    );
  }
}

export async function runListenersSuite(context, javaProgram) {
  const cluster = new QuorumCluster(context.directory, javaProgram, { isStatic: true });
  await withCluster(cluster, async () => {
    await cluster.addNode(1, 'kafka', 'controller');
    const brokers = [];
    for (const id of [2, 3]) {
      brokers.push(
        new Broker(await cluster.addNode(id, context.target, 'broker'), await freePort()),
      );
    }
    const [fixed, derived] = brokers;
    fixed.node.configs = { 'advertised.listeners': fixed.own };
    await cluster.formatAll();
    cluster.startAll();
    await runCase(context, 'an added listener authenticates clients', async () => {
      await untilSucceeds('the broker', startTimeoutMs, () =>
        fixed.alter(fixed.adding('SASL_PLAINTEXT', 'first')),
      );
      await fixed.expectMetadata('wrong', /Invalid username or password/, 1);
    });
    await runCase(context, 'an open listener keeps its protocol and configs', async () => {
      await untilSucceeds('the broker', startTimeoutMs, () =>
        derived.alter(
          { [MAP]: 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' },
          /Security protocol cannot be updated for existing listener ListenerName\(PLAINTEXT\)/,
        ),
      );
      // Apache Kafka accepts this change unless another one, such as that of `listeners`, triggers its validation.
      if (context.target === 'kafka') return;
      await fixed.alter(
        fixed.adding('SASL_PLAINTEXT', 'second'),
        /Configs cannot be updated dynamically for existing listener ListenerName\(ADDED\)/,
      );
    });
    await runCase(context, 'a removed listener is closed', async () => {
      await fixed.alter({ listeners: null });
      await fixed.expectMetadata('first', /Connection refused/, 1);
    });
    await runCase(context, 'a listener with an unusable key store stays closed', async () => {
      const changes = {
        ...fixed.adding('SASL_SSL', 'first'),
        'listener.name.added.ssl.keystore.location': join(context.directory, 'missing.p12'),
        'listener.name.added.ssl.keystore.password': 'secret',
      };
      // Apache Kafka accepts the change, and only logs the error.
      await fixed.alter(
        changes,
        context.target === 'kafka' ? undefined : /missing\.p12 cannot be read/,
      );
      await fixed.expectMetadata('first', /Connection refused/, 1);
    });
    if (context.target === 'kafka') return;
    await runCase(
      context,
      'an added listener is advertised unless advertised.listeners is set',
      async () => {
        await derived.alter(derived.adding('SASL_PLAINTEXT', 'first'));
        await derived.expectMetadata(
          'first',
          new RegExp(`broker 3 at 127.0.0.1:${derived.port}`),
          0,
        );
      },
    );
  });
}
