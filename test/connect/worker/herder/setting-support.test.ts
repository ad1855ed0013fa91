import { expect, it } from 'vitest';
import { pluginSettingStatus } from '../../../../src/connect/core/framework-config.ts';
import { tuning, unsupported } from '../../../../src/connect/data/config.ts';
import { defineConfig, defineSink, setting } from '../../../../src/connect/index.ts';
import { validateConnector } from '../../../../src/connect/worker/herder/validate.ts';
import { PluginCatalog } from '../../../../src/connect/worker/plugins/catalog.ts';
import { FileAccess } from '../../../../src/connect/worker/settings/file-access.ts';
import { defaultWorkerSettings } from '../../../../src/connect/worker/settings/worker-settings.ts';

const plugin = defineSink({
  className: 'Declaring',
  config: defineConfig(
    {
      'pool.url': setting.string({ default: '' }),
      threads: tuning(setting.int({ default: 1 }), 'One thread writes.'),
      proxy: unsupported(setting.string({ default: '' }), 'Connect directly.'),
    },
    {
      implemented: ['mask.*.chars', 'pool.auth.user'],
      renamed: { 'pools.*': 'pool.*', workers: 'threads' },
      tuning: { 'pool.*': 'A task has one connection.' },
      unsupported: { 'pool.auth.*': 'Use a password.' },
    },
  ),
  create: async () => ({ put: async () => {}, close: async () => {} }),
});

function validate(config: Record<string, string>) {
  const all = { name: 'a', 'connector.class': 'Declaring', topics: 't', ...config };
  const settings = defaultWorkerSettings({ bootstrapServers: '127.0.0.1:1' });
  return validateConnector(new Map(Object.entries(all)), {
    settings,
    plugins: new PluginCatalog([plugin]),
    files: new FileAccess(settings),
  });
}

it.each([
  ['pool.url', { status: 'implemented' }],
  ['mask.8.chars', { status: 'implemented' }],
  ['pool.auth.user', { status: 'implemented' }],
  ['errors.tolerance', { status: 'implemented' }],
  ['consumer.override.group.id', { status: 'implemented' }],
  ['threads', { status: 'tuning', reason: 'One thread writes.' }],
  ['pool.size', { status: 'tuning', reason: 'A task has one connection.' }],
  ['proxy', { status: 'unsupported', reason: 'Connect directly.' }],
  ['pool.auth.keytab', { status: 'unsupported', reason: 'Use a password.' }],
  ['mask.chars', { status: 'unknown' }],
  ['constructor', { status: 'unknown' }],
])('the status of %s is %o', (name, status) => {
  expect(pluginSettingStatus(plugin, name)).toEqual(status);
});

it('validation refuses every unsupported setting that has a value, without showing the value', async () => {
  const config = { 'pool.auth.keytab': 'secret', 'pool.auth.realm': 'x', 'pool.auth.kdc': ' ' };
  const { errors } = await validate(config);
  expect(errors.map(({ name }) => name)).toEqual(['pool.auth.keytab', 'pool.auth.realm']);
  expect(errors[0]!.message).toBe(
    'Invalid configuration pool.auth.keytab: Odradek does not implement this setting. Use a password.',
  );
  expect(() => plugin.config.parse(config)).toThrow('pool.auth.keytab');
});

it('only the settings that nothing declares cause a warning', async () => {
  const { warnings, errors } = await validate({
    'consumer.override.auto.offset.rest': 'latest',
    'consumer.override.receive.buffer.bytes': '1',
    'pool.size': '3',
    'mask.8.chars': 'a',
    'consumer.override.group.id': 'g',
    'query.masked': 'select 1',
    'errors.log': 'true',
    'value.converter.schemas.enable': 'false',
    'transforms.t.type': 'Flatten$Value',
    'transforms.t.delimiter': '_',
  });
  expect([errors, warnings]).toEqual([
    [],
    [
      'query.masked is not a known setting, and has no effect',
      'errors.log is not a known setting: did you mean errors.log.enable?',
      'value.converter.schemas.enable has no effect, because the connector does not set value.converter',
      'transforms.t.type has no effect, because transforms does not list t',
      "consumer.override.auto.offset.rest has no effect: Odradek's client does not have this setting",
    ],
  ]);
});

it('a former name has the status and effect of the current one, with one warning', async () => {
  const config = { 'pools.url': 'former', workers: '2', threads: '3' };
  expect(plugin.config.parse(config)).toMatchObject({ 'pool.url': 'former', threads: 3 });
  expect((await validate(config)).warnings).toEqual([
    'pools.url is deprecated: use pool.url',
    'workers has no effect, because threads replaces it',
  ]);
  const { errors } = await validate({ workers: 'many', 'pools.auth.keytab': 'a' });
  expect(errors.map(({ name }) => name).sort()).toEqual(['pools.auth.keytab', 'threads']);
});
