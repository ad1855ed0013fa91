// Tests the options that are resolved before any broker is contacted.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ConnectionOptions, clientOptions } from '../../../src/cli/client-options.ts';
import { parseStart } from '../../../src/cli/records/consume-start.ts';
import { parseTopics } from '../../../src/cli/topic-selection.ts';
import { useClient } from '../../../src/cli/use-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

describe('the bootstrap servers', () => {
  const cases: readonly (readonly [string | undefined, NodeJS.ProcessEnv, string])[] = [
    [undefined, {}, '127.0.0.1:9092'],
    [undefined, { KAFKA_BOOTSTRAP_SERVERS: 'a:1,b:2' }, 'a:1,b:2'],
    [undefined, { ODRADEK_BOOTSTRAP_SERVERS: ' ', KAFKA_BOOTSTRAP_SERVERS: 'a:1' }, 'a:1'],
    [undefined, { ODRADEK_BOOTSTRAP_SERVERS: 'c:3', KAFKA_BOOTSTRAP_SERVERS: 'a:1' }, 'c:3'],
    ['d:4', { ODRADEK_BOOTSTRAP_SERVERS: 'c:3' }, 'd:4'],
  ];
  for (const [bootstrapServer, environment, expected] of cases) {
    it(`${bootstrapServer} and ${JSON.stringify(environment)}: ${expected}`, () => {
      expect(clientOptions({ bootstrapServer }, environment)).toEqual({
        bootstrapServers: expected,
      });
    });
  }
});

describe('the --command-config file', () => {
  const directory = temporaryDirectory();
  const commandConfig = join(directory, 'client.properties');

  it('--command-config supplies the bootstrap servers if no option or variable does', () => {
    writeFileSync(commandConfig, '\ufeffbootstrap.servers=e:5\r\n');
    const read = (options: ConnectionOptions, environment: NodeJS.ProcessEnv): string => {
      return clientOptions({ ...options, commandConfig }, environment).bootstrapServers;
    };
    expect(read({}, {})).toBe('e:5');
    expect(read({}, { KAFKA_BOOTSTRAP_SERVERS: 'a:1' })).toBe('a:1');
    expect(read({ bootstrapServer: 'd:4' }, {})).toBe('d:4');
  });

  it("--command-config prefers Java's properties to librdkafka's, and reads the files of the latter", () => {
    const [certificate, key] = ['certificate', 'key'].map((name) => {
      writeFileSync(join(directory, name), `the ${name}`);
      return join(directory, name).replaceAll('\\', '/');
    });
    const lines = [
      'security.protocol=SASL_SSL',
      'sasl.jaas.config=java',
      'sasl.username=alice',
      'sasl.password=secret',
      'ssl.ca.location=probe',
      `ssl.certificate.location=${certificate}`,
      `ssl.key.location=${key}`,
    ];
    writeFileSync(commandConfig, lines.join('\n'));
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const { properties } = clientOptions({ commandConfig }, {});
    const ignored = written.mock.calls.map(([text]) => /(\S+) is ignored/.exec(String(text))![1]);
    written.mockRestore();
    expect(ignored).toEqual(['sasl.username', 'sasl.password']);
    expect(Object.fromEntries(properties!)).toMatchObject({
      'sasl.jaas.config': 'java',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.certificate.chain': 'the certificate',
      'ssl.keystore.key': 'the key',
    });
  });

  it("--command-config does not need librdkafka's PEM files without TLS", () => {
    const absent = join(directory, 'absent.pem').replaceAll('\\', '/');
    writeFileSync(commandConfig, `security.protocol=plaintext\nssl.key.location=${absent}`);
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => written.mockRestore());
    expect(clientOptions({ commandConfig }, {}).properties).toBeUndefined();
    expect(() => clientOptions({ commandConfig, tls: true }, {})).toThrow('absent.pem');
  });

  it.each([
    ['sasl.kerberos.keytab=a.keytab', 'a Kerberos login is configured with sasl.jaas.config'],
    ['ssl.curves.list=P-256', "Node's OpenSSL keeps its own settings"],
    ['ssl.ca.location=ca.pem\nssl.truststore.location=ca.jks', 'ssl.truststore.location applies'],
    ['sasl.mechanisms=PLAIN\nsasl.mechanism=SCRAM-SHA-256', 'sasl.mechanism applies'],
    ['sasl.password=secret', 'sasl.username is not set'],
    ['enable.ssl.certificate.verification=false', 'certificates are always verified'],
  ])('--command-config says why it ignores the first line of %j', (lines, reason) => {
    writeFileSync(commandConfig, `${lines}\nsecurity.protocol=ssl`);
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => written.mockRestore());
    clientOptions({ commandConfig }, {});
    expect(written.mock.calls.map(([text]) => text)).toEqual([
      `${lines.split('=')[0]} is ignored (from ${commandConfig}:1): ${reason}\n`,
    ]);
  });

  it("--command-config accepts librdkafka's way to disable host name verification", () => {
    const key = 'ssl.endpoint.identification.algorithm';
    writeFileSync(commandConfig, `security.protocol=ssl\n${key}=none`);
    expect(clientOptions({ commandConfig }, {}).properties!.get(key)).toBe('');
  });

  it('--command-config warns about typos, but not about other client configs', () => {
    const lines = [
      'security.protocl=SSL',
      'sasl.mechanisn=PLAIN',
      'securty.protocol=SSL',
      'sasl.username=alice',
      'ssl.truststore.type=PEM',
      'linger.ms=5',
      'group.id=billing',
    ];
    writeFileSync(commandConfig, lines.join('\n'));
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    clientOptions({ commandConfig }, {});
    const notes = written.mock.calls.map(([text]) => text);
    written.mockRestore();
    const from = (line: number): string => `is ignored (from ${commandConfig}:${line})`;
    expect(notes).toEqual([
      `sasl.username ${from(4)}: sasl.password is not set\n`,
      `unknown config security.protocl ${from(1)}: did you mean security.protocol?\n`,
      `unknown config sasl.mechanisn ${from(2)}: did you mean sasl.mechanism?\n`,
      `unknown config securty.protocol ${from(3)}: did you mean security.protocol?\n`,
    ]);
  });
});

it('reports an invalid property with its file and line', async () => {
  const directory = temporaryDirectory();
  const commandConfig = join(directory, 'client.properties');
  writeFileSync(commandConfig, '# of the shop\nsecurity.protocol=SLL\n');
  const listed = useClient({ commandConfig }, (client) => client.fetchMetadata(null));
  await expect(listed).rejects.toThrow(`${commandConfig}:2: security.protocol: SLL is not one of `);
});

describe('the start position of consume', () => {
  it('accepts the start position names of Kafka and kcat', () => {
    expect(parseStart({}, 0)).toEqual({ kind: 'latest' });
    expect(parseStart({ exit: true }, 0)).toEqual({ kind: 'earliest' });
    expect(parseStart({ exit: true, offset: 'end' }, 0)).toEqual({ kind: 'latest' });
    for (const offset of ['beginning', 'earliest', 'Beginning']) {
      expect(parseStart({ offset }, 0)).toEqual({ kind: 'earliest' });
    }
    expect(parseStart({ offset: '-5' }, 0)).toEqual({ kind: 'last', count: 5 });
    expect(parseStart({ offset: '5' }, 0)).toEqual({ kind: 'offset', offset: 5 });
    expect(parseStart({ since: '1h' }, 3_600_001)).toEqual({ kind: 'time', timestampMs: 1 });
  });

  it('rejects conflicting options', () => {
    for (const options of [
      { fromBeginning: true, offset: '5' },
      { fromBeginning: true, offset: 'end' },
      { fromBeginning: true, since: '1h' },
      { offset: '5', since: '1h' },
    ]) {
      expect(() => parseStart(options, 0)).toThrow('specify only one of --from-beginning');
    }
    expect(parseStart({ fromBeginning: true, offset: 'earliest' }, 0)).toEqual({
      kind: 'earliest',
    });
    expect(() => parseStart({ offset: 'start!' }, 0)).toThrow('--offset must be beginning, end');
  });
});

describe('topics', () => {
  it('parses topic arguments as names, or as patterns that match whole names', () => {
    const { names, patterns } = parseTopics(['a.b', 'a.b', 'orders-.*', '(?i)x|y']);
    expect(names).toEqual(['a.b']);
    const matches = (name: string): boolean => patterns.some((pattern) => pattern.test(name));
    expect(['orders-1', 'Y', 'x'].filter(matches)).toEqual(['orders-1', 'Y', 'x']);
    expect(['old-orders-1', 'xy', 'a.b'].filter(matches)).toEqual([]);
    expect(() => parseTopics(['a('])).toThrow(
      'neither a topic name nor a valid regular expression',
    );
  });
});
