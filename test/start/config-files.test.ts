/** Tests realistic configurations: the properties files and environment variables in test/fixtures/config. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseProperties } from '../../src/base/text/properties.ts';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { startBroker } from '../../src/index.ts';
import {
  readNodeConfig,
  startupWarnings,
  suspiciousValueWarnings,
} from '../../src/start/node-config.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';
import { freePort } from '../support/free-port.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const fixtures = fileURLToPath(new URL('../fixtures/config/', import.meta.url));
let directory = '';
beforeAll(() => {
  directory = temporaryDirectory();
});

/** Writes a server.properties with one comment line followed by `lines`, and returns its path. */
function write(...lines: readonly string[]): string {
  const file = join(directory, 'server.properties');
  writeFileSync(file, ['# a comment', ...lines].join('\n').replaceAll('\\', '\\\\'));
  return file;
}

function read(configFile: string, environment = {}): KafkaConfig {
  return new KafkaConfig(nodeProperties({ configFile, environment }));
}

describe('a properties file', () => {
  it('a properties file with one key configures a standalone node', () => {
    const config = read(`${fixtures}only-one-key.properties`);
    expect(config.isStandalone).toBe(true);
    expect(config.int('num.partitions')).toBe(3);
    expect(config.advertisedListeners[0]).toMatchObject({ host: '127.0.0.1', port: 9092 });
  });

  it('a properties file from a ZooKeeper-based release configures a standalone node, with one warning', () => {
    const config = read(`${fixtures}zookeeper-3.5.properties`);
    expect(config.isStandalone).toBe(true);
    expect(config.nodeId).toBe(0);
    expect(config.logDirs).toEqual(['./kafka-logs']);
    expect(config.unknownKeys).toEqual(['zookeeper.connect']);
  });

  it('a properties file with an unknown key causes a warning that names the line', () => {
    const configFile = write('num.partitons=3');
    expect(read(configFile).unknownKeys).toEqual(['num.partitons']);
    expect(startupWarnings(read(configFile), { configFile })).toContain(
      `unknown config num.partitons is ignored (from ${configFile}:2): did you mean num.partitions?`,
    );
  });

  it('a properties file is read in the UTF-16 that PowerShell writes', () => {
    const config = read(`${fixtures}utf-16-by-powershell.properties`);
    expect(config.controllerListeners).toHaveLength(1);
    expect(config.logDirs).toEqual(['./kafka-logs']);
    expect(config.unknownKeys).toEqual([]);
  });

  it('a properties file means the same in every encoding', () => {
    const text = 'log.dirs=/srv/café\r\n num.partitions = 7 \r\n';
    const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');
    const files = [Buffer.from(text), Buffer.from(`\uFEFF${text}`), Buffer.from(text, 'latin1')];
    files.push(Buffer.from('\r! typed\rlog.dirs : /srv/caf\\u00e9  \r\tnum.partitions\t7\r'));
    for (const bytes of [...files, utf16, Buffer.from(utf16).swap16()]) {
      const file = join(directory, 'server.properties');
      writeFileSync(file, bytes);
      const config = read(file);
      expect(config.logDirs).toEqual(['/srv/café']);
      expect(config.int('num.partitions')).toBe(7);
    }
  });
});

describe('the error for a mistake in a properties file names the file, line and key', () => {
  const cases: readonly (readonly [string, string])[] = [
    ['listeners=://:9092', 'listeners: Unable to parse a listener name from ://:9092'],
    [
      'listeners=PLAINTEXT:/:9092',
      "listeners: Error creating broker listeners from '[PLAINTEXT:/:9092]': Unable to parse PLAINTEXT:/:9092 to a broker endpoint",
    ],
    [
      'num.partitions=3 # three',
      'Invalid value 3 # three for configuration num.partitions: Not a number of type INT ("# three" is part of the value: a comment needs a line of its own)',
    ],
    [
      'auto.create.topics.enable="false"',
      'Invalid value "false" for configuration auto.create.topics.enable: Expected value to be either true or false (the quotes are part of the value)',
    ],
    ['broker.id=one', 'Invalid value one for configuration broker.id: Not a number of type INT'],
    [
      `log.dirs=\${env:DATA}/logs`,
      `log.dirs: \${env:DATA}: provider env is not listed in config.providers`,
    ],
    [
      'controller.quorum.voters=localhost:9093',
      'Invalid configuration value for controller.quorum.voters. Each entry should be in the form `{id}@{host}:{port}`.',
    ],
  ];
  for (const [line, sentence] of cases) {
    it(line, () => {
      const configFile = write('auto.create.topics.enable=true', line);
      const [said] = messageOf(() => readNodeConfig({ configFile })).split('\n');
      expect(said).toBe(`${configFile}:3: ${sentence}`);
    });
  }

  it('a config error names the environment variable if the value came from one', () => {
    const environment = { KAFKA_CFG_NUM_PARTITIONS: 'many' };
    const configFile = write('num.partitions=3');
    expect(messageOf(() => readNodeConfig({ configFile, environment }))).toMatch(
      /^KAFKA_CFG_NUM_PARTITIONS: Invalid value many for configuration num.partitions: /,
    );
  });

  it('a config error names only the file if a required key is missing', () => {
    const configFile = write('process.roles=broker', 'node.id=1');
    expect(messageOf(() => readNodeConfig({ configFile }))).toMatch(
      /^.+server.properties: Missing required configuration "controller.listener.names"/,
    );
  });

  it('a warning is emitted if a comment or quotes become part of a string value', () => {
    const lines = ['log.dirs=/data # here', 'num.partitions=3', "broker.rack='a'"];
    const configFile = write(...lines);
    expect(suspiciousValueWarnings(readNodeConfig({ configFile }), { configFile })).toEqual([
      `${configFile}:2: log.dirs: "# here" is part of the value: a comment needs a line of its own`,
      `${configFile}:4: broker.rack: the quotes are part of the value`,
    ]);
  });
});

function messageOf(work: () => unknown): string {
  try {
    work();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('it was accepted');
}

it('a bootstrap server on localhost matches a controller on 127.0.0.1', async () => {
  const port = await freePort();
  const broker = await startBroker({
    config: {
      'process.roles': 'broker,controller',
      'node.id': 1,
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `localhost:${port}`,
    },
  });
  await broker.stop();
});

describe('config.providers', () => {
  it('config providers resolve variables in config values', () => {
    const file = `${fixtures}providers.properties`;
    expect(read(file, { PARTITIONS: '5' }).int('num.partitions')).toBe(5);
    expect(() => read(file)).toThrow(`num.partitions: no value was found for \${env:PARTITIONS}`);
  });

  it('config providers enforce allowlist.pattern and allowed.paths', () => {
    const provider = 'org.apache.kafka.common.config.provider.';
    writeFileSync(join(directory, 'allowed'), 'partitions=8');
    const configFile = (allowed: string, variable: string): string =>
      write(
        'config.providers=e,f',
        `config.providers.e.class=${provider}EnvVarConfigProvider`,
        'config.providers.e.param.allowlist.pattern=(?i)part.*',
        `config.providers.f.class=${provider}FileConfigProvider`,
        `config.providers.f.param.allowed.paths=${allowed}`,
        `num.partitions=\${${variable}}`,
      );
    const environment = { PARTITIONS: '5', SECRET: '6' };
    const inFile = `f:${directory}/allowed:partitions`;
    expect(read(configFile(directory, 'e:PARTITIONS'), environment).int('num.partitions')).toBe(5);
    expect(read(configFile(directory, inFile), environment).int('num.partitions')).toBe(8);
    expect(read(configFile(`${directory}/`, inFile), environment).int('num.partitions')).toBe(8);
    expect(() => read(configFile(directory, 'e:SECRET'), environment)).toThrow(
      `server.properties:7: num.partitions: no value was found for \${e:SECRET}`,
    );
    expect(() => read(configFile(fixtures, inFile), environment)).toThrow('no value was found for');
    expect(() => read(configFile('data', inFile), environment)).toThrow(
      'server.properties:6: config.providers.f.param.allowed.paths: data is not absolute',
    );
  });

  it('config providers also resolve configs that come from environment variables', () => {
    const environment = {
      KAFKA_CONFIG_PROVIDERS: 'env',
      KAFKA_CONFIG_PROVIDERS_ENV_CLASS:
        'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      KAFKA_LOG_DIRS: `\${env:DATA}/logs`,
      DATA: '/srv',
    };
    expect(new KafkaConfig(nodeProperties({ environment })).logDirs).toEqual(['/srv/logs']);
  });

  it('config providers read files and directories', () => {
    const provider = 'org.apache.kafka.common.config.provider.';
    writeFileSync(join(directory, 'secrets'), 'partitions=6');
    writeFileSync(join(directory, 'dir'), '/data');
    const lines = [
      'config.providers=f,d',
      `config.providers.f.class=${provider}FileConfigProvider`,
      `config.providers.d.class=${provider}DirectoryConfigProvider`,
      `num.partitions=\${f:${directory}/secrets:partitions}`,
      `log.dirs=\${d:${directory}:dir}/a`,
    ];
    const config = read(write(...lines));
    expect(config.int('num.partitions')).toBe(6);
    expect(config.logDirs).toEqual(['/data/a']);
  });
});

it("accepts the environment variables of Bitnami's images", () => {
  const environment = Object.fromEntries(
    parseProperties(readFileSync(`${fixtures}bitnami.env`, 'utf8')),
  );
  const config = new KafkaConfig(nodeProperties({ environment }));
  expect(config.nodeId).toBe(0);
  expect(config.quorumVoters).toHaveLength(1);
  expect(config.string('odradek.cluster.id')).toBe('4L6g3nShT-eMCtK--X86sw');
  expect(config.unknownKeys).toEqual([]);
});
