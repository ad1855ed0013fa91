// Tests Odradek's own Kerberos client against MIT's KDC, through the CLI, Streams and Connect. With `--target kafka`,
// Java verifies its tokens.
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.js';
import { ENCRYPTION_TYPES, kerberosModule, keytabModule, REALM } from '../../../support/kdc.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { run } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { tryCase } from '../run-case.js';
import { OTHER_REALM, TOPIC, withKerberos } from './kerberos.js';
import { odradek } from './security.js';

const ALICE = `alice@${REALM}`;
const WAIT_MS = 90_000;

class Setup {
  constructor(context, { kdc, keytabs, ports }) {
    Object.assign(this, { context, kdc, keytabs, ports, fileCount: 0 });
    this.alice = keytabModule(keytabs.clients, ALICE);
  }

  path(name) {
    return join(this.context.directory, `${++this.fileCount}-${name}`);
  }

  write(name, text) {
    const path = this.path(name);
    writeFileSync(path, text);
    return path;
  }

  bootstrap(service = 'kafka') {
    return `localhost:${this.ports.get(service)}`;
  }

  /** Returns the options with which a command connects. Without `jaas`, the properties have no `sasl.jaas.config`. */
  connection(jaas, service = 'kafka', bootstrap = this.bootstrap(service)) {
    const lines = ['security.protocol=SASL_PLAINTEXT', `sasl.kerberos.service.name=${service}`];
    if (jaas !== undefined) lines.push(`sasl.jaas.config=${jaas}`);
    return [
      '--bootstrap-server',
      bootstrap,
      '--command-config',
      this.write('client.properties', lines.join('\n')),
    ];
  }

  /** Lists the topics, and expects success, or else failure with a message that matches `error`. */
  async list(connection, { error, environment } = {}) {
    const env = { ...this.kdc.environment, ...environment };
    const options = { env, exitCode: error === undefined ? 0 : 1, timeoutMs: WAIT_MS };
    const output = await run(
      process.execPath,
      [launcher, 'topics', 'list', ...connection],
      options,
    );
    if (!(error ?? new RegExp(TOPIC)).test(output)) throw new Error(`unexpected output: ${output}`);
  }

  /** Runs a Node program while `test` runs. `test` gets a function that waits for a condition. */
  async during(args, test) {
    const program = new Program(
      'the client',
      [process.execPath, args],
      this.kdc.environment,
      () => false,
    );
    const waitFor = (what, condition) =>
      until(
        () => `${what}: ${program.said.slice(-5).join(' ')}`,
        WAIT_MS,
        () => program.assertAlive() ?? condition(program.said),
        200,
      );
    try {
      await test(waitFor);
    } finally {
      await program.kill();
    }
  }

  plain(...words) {
    return odradek(this.context.server.bootstrap, ...words);
  }

  async kinit(...options) {
    const ticketCache = this.path('ccache');
    await this.kdc.run(
      'kinit',
      '-k',
      '-t',
      this.keytabs.clients,
      '-c',
      ticketCache,
      ...options,
      ALICE,
    );
    return kerberosModule({ useTicketCache: true, ticketCache });
  }

  /** Consumes on a listener whose sessions last two seconds, until a record arrives that was produced at `atMs`. */
  consumeUntil(jaas, atMs, onStarted = () => {}) {
    const args = [
      launcher,
      'consume',
      TOPIC,
      '--from-beginning',
      ...this.connection(jaas, 'brief'),
    ];
    return this.during(args, async (waitFor) => {
      for (const step of ['started', 'due', 'again']) {
        const value = `${step}-${this.fileCount}`;
        this.plain('produce', TOPIC, value);
        await waitFor(value, (said) => said.includes(value));
        if (step === 'started') await onStarted();
        await waitFor('the time', () => Date.now() > atMs + (step === 'started' ? 0 : 3000));
      }
    });
  }
}

const credentialCases = {
  async 'each encryption type'(it) {
    for (const type of ENCRYPTION_TYPES) await it.list(it.connection(it.alice, type));
  },
  async 'a client key of each encryption type'(it) {
    for (const type of ENCRYPTION_TYPES) {
      const [name, keytab] = [`batch/${type}@${REALM}`, it.path('keytab')];
      await it.kdc.addPrincipal(name, keytab, '+requires_preauth', '-e', `${type}:normal`);
      await it.list(it.connection(keytabModule(keytab, name)));
    }
  },
  'a broker given by its address': (it) =>
    it.list(it.connection(it.alice, 'kafka', `127.0.0.1:${it.ports.get('kafka')}`)),
  async 'the default credential cache and a JAAS file'(it) {
    await it.kdc.run('kinit', '-k', '-t', it.keytabs.clients, ALICE);
    const file = it.write(
      'jaas.conf',
      `KafkaClient { ${kerberosModule({ useTicketCache: true })} };`,
    );
    const options = [`auth.login.config=${file}`, `krb5.conf=${it.kdc.environment.KRB5_CONFIG}`];
    const KAFKA_OPTS = options.map((option) => `-Djava.security.${option}`).join(' ');
    await it.list(it.connection(), {
      environment: { KAFKA_OPTS, KRB5_CONFIG: it.path('missing') },
    });
  },
  'a trusted realm': (it) =>
    it.list(it.connection(keytabModule(it.keytabs.clients, `carol@${OTHER_REALM}`))),
  async 'a second KDC when the first is down'(it) {
    const text = it.kdc
      .configText()
      .replace('kdc = 127', `kdc = 127.0.0.1:${await freePort()}\n kdc = 127`);
    await it.list(it.connection(it.alice), {
      environment: { KRB5_CONFIG: it.write('krb5.conf', text) },
    });
  },
};

const refusalCases = {
  'a realm without a rule': (it) =>
    it.list(it.connection(keytabModule(it.keytabs.clients, `alice@${OTHER_REALM}`)), {
      error: it.context.target === 'kafka' ? /closed the connection/ : /Authentication failed/,
    }),
  'an unknown service': (it) =>
    it.list(it.connection(it.alice, 'unknown', it.bootstrap()), {
      error:
        /ticket for unknown\/localhost@ODRADEK.TEST: the service is not in the Kerberos database/,
    }),
  async 'an outdated key, a disabled client and a deleted one'(it) {
    const [name, keytab] = [`batch/old@${REALM}`, it.path('keytab')];
    await it.kdc.addPrincipal(name, keytab);
    for (const [words, error] of [
      [['cpw', '-randkey'], /cannot decrypt the KDC's reply: the keytab's key is wrong/],
      [['modprinc', '+requires_preauth'], /pre-authentication failed/],
      [['modprinc', '-allow_tix'], /the client is disabled/],
      [['delprinc'], /the client is not in the Kerberos database/],
    ]) {
      await it.kdc.admin([...words, name]);
      await it.list(it.connection(keytabModule(keytab, name)), { error });
    }
  },
  async 'an expired credential cache'(it) {
    await it.list(it.connection(await it.kinit('-l', '1s')), {
      error: /only an expired ticket.*kinit/,
    });
  },
};

const lifetimeCases = {
  async 'renewal of a cached ticket'(it) {
    await it.consumeUntil(await it.kinit('-l', '20s', '-r', '1h'), Date.now() + 21_000);
  },
  async 'a new login when the ticket ends'(it) {
    const [name, keytab] = [`batch/short@${REALM}`, it.path('keytab')];
    await it.kdc.addPrincipal(name, keytab, '-maxlife', '5s');
    await it.consumeUntil(keytabModule(keytab, name), Date.now() + 12_000);
  },
  async 'new connections while the KDC is down'(it) {
    await it.consumeUntil(it.alice, Date.now() + 5000, () => it.kdc.stop());
    await it.list(it.connection(it.alice), {
      error: /cannot reach a KDC of ODRADEK.TEST.*ECONNREFUSED/,
    });
    await it.kdc.start();
  },
  async 'rotation of the service key'(it) {
    const [name, { service }] = [`kafka/localhost@${REALM}`, it.keytabs];
    const rotated = it.path('keytab');
    copyFileSync(service, rotated);
    await it.kdc.admin(['ktadd', '-k', rotated, name]);
    await it.list(it.connection(it.alice), { error: /Authentication failed/ });
    rmSync(service);
    copyFileSync(rotated, service);
    await it.list(it.connection(it.alice));
  },
};

const productCases = {
  async Streams(it) {
    for (const topic of ['lines', 'shouted']) it.plain('topics', 'create', topic, '-p', '1');
    it.plain('produce', 'lines', 'quiet');
    await it.during(['node/kerberos-streams.js', it.bootstrap(), it.alice], (waitFor) =>
      waitFor('the output', () =>
        it.plain('consume', 'shouted', '-o', 'beginning', '--exit').includes('QUIET'),
      ),
    );
  },
  async Connect(it) {
    const [input, output] = [it.write('in.txt', 'copied\n'), it.path('out.txt')];
    const connectors = [
      { name: 'in', config: { 'connector.class': 'FileStreamSource', file: input, topic: 'copy' } },
      {
        name: 'out',
        config: { 'connector.class': 'FileStreamSink', file: output, topics: 'copy' },
      },
    ];
    it.plain('topics', 'create', 'copy', '-p', '1');
    const worker = [
      `bootstrap.servers=${it.bootstrap()}`,
      `listeners=http://127.0.0.1:${await freePort()}`,
      `offset.storage.file.filename=${it.path('offsets')}`,
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=GSSAPI',
      'sasl.kerberos.service.name=kafka',
      `sasl.jaas.config=${it.alice}`,
    ];
    const files = [
      it.write('worker.properties', worker.join('\n')),
      it.write('connectors.json', JSON.stringify(connectors)),
    ];
    await it.during([launcher, 'connect', '--worker', ...files], (waitFor) =>
      waitFor(
        'the copy',
        () => existsSync(output) && readFileSync(output, 'utf8').includes('copied'),
      ),
    );
  },
};

export function runKerberosClientSuite(context) {
  const services = ['brief', 'kafka', ...ENCRYPTION_TYPES];
  const configs = { 'listener.name.k0.gssapi.connections.max.reauth.ms': '2000' };
  const cases = { ...credentialCases, ...refusalCases, ...productCases, ...lifetimeCases };
  return withKerberos(context, { services, configs }, async (realm) => {
    const setup = new Setup(context, realm);
    for (const [name, test] of Object.entries(cases))
      await tryCase(context, name, async () => void (await test(setup)));
  });
}
