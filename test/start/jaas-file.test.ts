import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, describe, expect, it } from 'vitest';
import { ListenerConfig } from '../../src/broker/core/config/listener-config.ts';
import { parseJaasConfig } from '../../src/protocol/sasl/jaas.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule';
const LISTENERS = { listeners: 'SASL_PLAINTEXT://:9092,INNER://:9093' };
const MAP = { 'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,INNER:SASL_SSL' };

let directory: string;
let path: string;

beforeEach(() => {
  directory = temporaryDirectory();
  path = join(directory, 'jaas.conf');
});

function propertiesWith(
  file: string | Buffer,
  overrides: Record<string, string> = {},
): Map<string, string> {
  writeFileSync(path, file);
  // A space ends an option of KAFKA_OPTS.
  const location = path.includes(' ') ? pathToFileURL(path) : path;
  return nodeProperties({
    overrides: new Map(Object.entries({ ...LISTENERS, ...MAP, ...overrides })),
    environment: { KAFKA_OPTS: `-Xmx1g -Djava.security.auth.login.config=${location} -Dx=y` },
  });
}

function optionsOf(properties: Map<string, string>, listener: string, mechanism: string) {
  const staticOnly = {
    staticProperties: properties,
    textAsSet: (key: string) => properties.get(key),
  };
  const text = new ListenerConfig(staticOnly as never, listener).findJaasConfig(mechanism);
  return text && Object.fromEntries(parseJaasConfig(text).options);
}

describe('the JAAS file of KAFKA_OPTS', () => {
  const file = `
    // For everybody
    KafkaServer {
      ${PLAIN} required user_alice="it's \\"quoted\\", \\\\ and = ;";
      ${SCRAM} required username="node";
    };
    inner.KafkaServer { ${PLAIN} required user_bob='b'; };
    Client { com.example.Module required; };`;

  it.each([
    ['as it is', Buffer.from(file)],
    ['with a mark and other line ends', Buffer.from(`\uFEFF${file.replaceAll('\n', '\r\n')}`)],
    ['in UTF-16', Buffer.from(`\uFEFF${file}`, 'utf16le')],
  ])('the JAAS file configures the users of each listener, %s', (_, bytes) => {
    const properties = propertiesWith(bytes);
    const alice = { user_alice: `it's "quoted", \\ and = ;` };
    expect(optionsOf(properties, 'sasl_plaintext', 'plain')).toEqual(alice);
    expect(optionsOf(properties, 'sasl_plaintext', 'scram-sha-512')).toEqual({ username: 'node' });
    expect(optionsOf(properties, 'inner', 'plain')).toEqual({ user_bob: 'b' });
    expect(optionsOf(properties, 'inner', 'scram-sha-256')).toBeUndefined();
  });

  it('the JAAS file configures how this node authenticates to controllers, including remote ones', () => {
    const properties = propertiesWith(file, { 'controller.listener.names': 'CONTROLLER' });
    expect(optionsOf(properties, 'controller', 'scram-sha-512')).toEqual({ username: 'node' });
  });

  it('the JAAS file is overridden by sasl.jaas.config', () => {
    const key = 'listener.name.sasl_plaintext.plain.sasl.jaas.config';
    const own = `${PLAIN} required user_carol="c";`;
    expect(propertiesWith(file, { [key]: own }).get(key)).toBe(own);
  });

  it('the JAAS file configures listeners that are added later', () => {
    const plain = { listeners: 'PLAINTEXT://:9092', 'listener.security.protocol.map': '' };
    const properties = propertiesWith(file, plain);
    expect(optionsOf(properties, 'added', 'scram-sha-256')).toEqual({ username: 'node' });
    expect(optionsOf(properties, 'inner', 'plain')).toEqual({ user_bob: 'b' });
    expect(optionsOf(properties, 'inner', 'scram-sha-256')).toBeUndefined();
  });

  it('the JAAS file may be invalid without a SASL listener', () => {
    const plain = { listeners: 'PLAINTEXT://:9092', 'listener.security.protocol.map': '' };
    expect(() => propertiesWith('no such {', plain)).not.toThrow();
  });

  it('the JAAS file must be readable and valid, and its error reveals no password', () => {
    const secret = `KafkaServer { ${PLAIN} required user_alice="secret" };`;
    const message = /^java\.security\.auth\.login\.config \(in KAFKA_OPTS\): (?!.*secret)/;
    expect(() => propertiesWith(secret)).toThrow(message);
    rmSync(path);
    const environment = { KAFKA_OPTS: `-Djava.security.auth.login.config=${pathToFileURL(path)}` };
    const overrides = new Map(Object.entries({ ...LISTENERS, ...MAP }));
    expect(() => nodeProperties({ overrides, environment })).toThrow(/cannot read/);
  });
});
