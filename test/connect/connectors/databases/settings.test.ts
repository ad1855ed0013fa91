import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { postgresSource } from '../../../../src/connect/connectors/debezium/postgres/postgres-plugin.ts';
import { credentialsOf } from '../../../../src/connect/connectors/jdbc/confluent-settings.ts';
import { confluentJdbcSink } from '../../../../src/connect/connectors/jdbc/sink/confluent-sink.ts';
import { sourceConfig } from '../../../../src/connect/connectors/jdbc/source/source-config.ts';
import { jdbcSource } from '../../../../src/connect/connectors/jdbc/source/source-plugin.ts';
import { parseJdbcUrl } from '../../../../src/connect/connectors/jdbc/url/jdbc-url.ts';
import {
  formatDate,
  parseDateTime,
  toMillis,
} from '../../../../src/connect/connectors/sql/temporal.ts';
import { TimeZone } from '../../../../src/connect/connectors/time-zone.ts';
import { checkPluginVersion } from '../../../../src/connect/core/plugin-version.ts';
import type { ConnectorPlugin } from '../../../../src/connect/data/plugin.ts';

/** The names of the properties of pgJDBC 42.7.13, Connector/J 9.6.0 and sqlite-jdbc 3.50.3, by URL. */
const DRIVER_PARAMETERS: Record<string, string> = JSON.parse(
  readFileSync(new URL('../../../fixtures/connect/jdbc-parameters.json', import.meta.url), 'utf8'),
);

const login = { user: 'config', password: 'from-config' };

describe('JDBC URLs', () => {
  it.each([
    [
      'jdbc:postgresql:shop',
      { host: 'localhost', port: 5432, database: 'shop', user: 'config', sslMode: 'prefer' },
    ],
    [
      'jdbc:postgresql://[::1]:1/a%20b?user=u&password=p%26&ssl=true&currentSchema=s',
      {
        host: '::1',
        port: 1,
        database: 'a b',
        user: 'u',
        password: 'p&',
        sslMode: 'verify-full',
        searchPath: 's',
      },
    ],
    [
      'jdbc:mysql://u:p@db/shop?useSSL=false&allowPublicKeyRetrieval=true&serverTimezone=UTC&rewriteBatchedStatements=true',
      { kind: 'mysql', port: 3306, user: 'u', sslMode: 'disabled', allowPublicKeyRetrieval: true },
    ],
    ['jdbc:mariadb://db/shop?useSsl=true', { sslMode: 'verify_identity' }],
    [
      'jdbc:postgresql://db/shop?useSSL=false&useUnicode=true&targetServerType=any&reWriteBatchedInserts=true',
      { sslMode: 'prefer', unknownParameters: ['useSSL', 'useUnicode'] },
    ],
    [
      'jdbc:postgresql://db/shop?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory',
      { sslMode: 'require' },
    ],
    [
      'jdbc:sqlite:a.db?journal_mode=WAL&foreign_keys=off',
      { pragmas: ['foreign_keys = 0', 'journal_mode = wal'] },
    ],
    ['jdbc:sqlite:data/shop.db', { kind: 'sqlite', path: 'data/shop.db' }],
  ])('parses %s', (url, expected) => {
    expect(parseJdbcUrl(url, login)).toMatchObject(expected);
  });

  it.each([
    ['jdbc:oracle:thin:u/secret@db', 'odradek.java.prefer'],
    ['jdbc:postgresql://a,b/shop?password=secret', 'expected one host'],
    ['jdbc:postgresql://db:port/shop?password=secret', 'expected one host'],
    ['jdbc:postgresql://db/shop?sslmode=secret', 'sslmode must be one of'],
    [
      'jdbc:mysql://db/shop?socksProxyHost=secret',
      'does not implement the parameter socksProxyHost',
    ],
    ['jdbc:mysql://db/shop?yearIsDateType=false&password=secret', 'would change values'],
    ['jdbc:postgresql://db/shop?channelBinding=require&password=secret', 'channelBinding'],
    ['jdbc:postgresql://db/shop?useSSL=secret', 'has no parameter useSSL'],
    ['jdbc:sqlite:a.db?password=secret', 'no encryption'],
  ])('rejects the JDBC URL %s without echoing it', (url, reason) => {
    expect(() => parseJdbcUrl(url, login)).toThrow(reason);
    expect(() => parseJdbcUrl(url, login)).not.toThrow('secret');
  });

  it.each(Object.entries(DRIVER_PARAMETERS))(
    'every parameter of the Java driver for %s is implemented, refused or tuning',
    (url, names) => {
      const isUnknown = (name: string): boolean => {
        try {
          return parseJdbcUrl(`${url}?${name}=1`, login).unknownParameters.length > 0;
        } catch (error) {
          return (error as Error).message.includes('has no parameter');
        }
      };
      expect([...names.split(' '), 'misspelled'].filter(isUnknown)).toEqual(['misspelled']);
    },
  );

  it('takes other connection.* settings as parameters that the URL overrides', () => {
    const url = 'jdbc:postgresql://db/shop?currentSchema=url';
    const config = sourceConfig.parse({
      mode: 'bulk',
      'connection.url': url,
      'connection.attempts': '5',
      'connection.sslmode': 'verify-full',
      'connection.currentSchema': 'setting',
    });
    expect(parseJdbcUrl(url, credentialsOf(config))).toMatchObject({
      sslMode: 'verify-full',
      searchPath: 'url',
    });
  });
});

describe('validation', () => {
  const jdbc = { 'connection.url': 'jdbc:postgresql://db/shop' };
  const debezium = {
    'database.hostname': '127.0.0.1',
    'database.user': 'u',
    'database.dbname': 'd',
    'topic.prefix': 'p',
  };
  const problemsOf = async (plugin: ConnectorPlugin, raw: Record<string, string>) => {
    try {
      return (await plugin.validate!(plugin.config.parse(raw)))
        .map(({ message }) => message)
        .join();
    } catch (error) {
      return (error as Error).message;
    }
  };

  it.each([
    [jdbcSource, { ...jdbc, mode: 'timestamp' }, 'requires timestamp.column.name'],
    [
      jdbcSource,
      { ...jdbc, mode: 'bulk', query: 'select 1', 'table.whitelist': 'a' },
      'cannot be combined',
    ],
    [jdbcSource, { ...jdbc, mode: 'bulk', 'db.timezone': 'Mars' }, 'Expected a time zone'],
    [confluentJdbcSink, { ...jdbc, 'insert.mode': 'UPSERT' }, 'requires a primary key'],
    [confluentJdbcSink, { ...jdbc, 'delete.enabled': 'true' }, 'requires pk.mode=record_key'],
    [confluentJdbcSink, { ...jdbc, 'connection.readOnly': 'true' }, 'cannot write with readOnly'],
    [
      postgresSource,
      { ...debezium, 'database.requireAuth': 'scram-sha-256' },
      'does not implement',
    ],
    [postgresSource, { ...debezium, 'driver.sslmode': 'verify-full' }, 'use database.sslmode'],
    [
      postgresSource,
      { ...debezium, 'offset.mismatch.strategy': 'trust_offset' },
      'does not implement',
    ],
    [postgresSource, { ...debezium, 'signal.enabled.channels': 'jmx' }, 'source and kafka'],
    [postgresSource, { ...debezium, 'table.include.list': 'a(' }, 'table.include.list'],
    [postgresSource, { ...debezium, 'table.whitelist': 'a(' }, 'table.include.list'],
    [postgresSource, { ...debezium, 'skipped.operations': 'c,x' }, 'Expected c, u, d, t or none'],
    [postgresSource, { ...debezium, 'column.mask.hash.ROT13.with.salt.s': 'a' }, 'hash algorithm'],
  ])('reports the validation error of config %#', async (plugin, raw, reason) => {
    expect(await problemsOf(plugin, raw)).toContain(reason);
  });
});

describe('dates and times', () => {
  it('date conversions match Date on every 97th day of twenty thousand years', () => {
    const wrong = [];
    for (let seconds = -3_650_000 * 86_400; seconds < 3_650_000 * 86_400; seconds += 97 * 86_400) {
      const text = formatDate({ seconds, micros: 0 });
      if (parseDateTime(text).seconds !== seconds) wrong.push(text);
    }
    expect(wrong).toEqual([]);
  });

  it.each([
    ['2024-01-15 12:00:00', '2024-01-15T11:00:00Z'],
    ['2024-03-31 01:59:00', '2024-03-31T00:59:00Z'],
    ['2024-03-31 03:00:00', '2024-03-31T01:00:00Z'],
    ['2024-10-27 02:30:00', '2024-10-27T01:30:00Z'],
    ['2024-07-01 12:00:00-03:30', '2024-07-01T15:30:00Z'],
  ])('reads %s in Prague as %s', (text, instant) => {
    expect(toMillis(new TimeZone('Europe/Prague').toInstant(parseDateTime(text)))).toBe(
      Date.parse(instant),
    );
  });
});

it.each([jdbcSource, confluentJdbcSink])(
  '$className accepts a stored config that pins the version of an earlier release',
  (plugin) => {
    const pins = ['10.8.0', '[10.8,10.9)', plugin.version, '10.8.1', '(,10.8.0)'];
    expect(pins.filter((pin) => checkPluginVersion(plugin, pin) === undefined)).toEqual(
      pins.slice(0, 3),
    );
  },
);
