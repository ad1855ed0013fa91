/** Confluent's converters for Avro, Protobuf and JSON Schema. */
import { type ConfigDefinition, defineConfig, setting, unsupported } from '../../data/config.ts';
import { avroFormat } from '../../data/formats/avro-format.ts';
import type { DataFormat } from '../../data/formats/data-format.ts';
import { jsonSchemaFormat } from '../../data/formats/json-schema-format.ts';
import { protobufFormat } from '../../data/formats/protobuf-format.ts';
import type { ConverterPlugin, Plugin } from '../../data/plugin.ts';
import { RegistryConverter } from './registry-converter.ts';
import { REGISTRY_SETTINGS, type RegistrySettings } from './registry-settings.ts';

/** The version of Confluent Platform whose settings these converters have. */
const VERSION = '8.0.0';

const SCRUB = setting.boolean({
  default: false,
  doc: 'Whether invalid characters in names are replaced.',
});
const OFF = unsupported(setting.boolean({ default: false }));
const ON = unsupported(setting.boolean({ default: true }));

const avroConfig = defineConfig({
  ...REGISTRY_SETTINGS,
  'connect.meta.data': setting.boolean({
    default: true,
    doc: 'Whether schemas have connect.* properties.',
  }),
  'enhanced.avro.schema.support': setting.boolean({
    default: false,
    doc: 'Whether enums and full names are kept.',
  }),
  'scrub.invalid.names': SCRUB,
  'allow.optional.map.keys': OFF,
  'flatten.singleton.unions': OFF,
  'discard.type.doc.default': OFF,
});

const protobufConfig = defineConfig({
  ...REGISTRY_SETTINGS,
  'enhanced.protobuf.schema.support': setting.boolean({
    default: false,
    doc: 'Whether names include the package.',
  }),
  'optional.for.nullables': setting.boolean({
    default: false,
    doc: 'Whether optional fields get the label optional.',
  }),
  'scrub.invalid.names': SCRUB,
  'wrapper.for.nullables': unsupported(
    setting.boolean({ default: false }),
    'Use optional.for.nullables.',
  ),
  'int.for.enums': OFF,
  'flatten.unions': OFF,
  'generate.struct.for.nulls': OFF,
  'generate.index.for.unions': ON,
  'optional.for.proto2': ON,
});

const jsonConfig = defineConfig({
  ...REGISTRY_SETTINGS,
  'decimal.format': setting.choice(['BASE64', 'NUMERIC'], {
    default: 'BASE64',
    ignoreCase: true,
    doc: 'Whether decimals are written as Base64 or as JSON numbers.',
  }),
  'object.additional.properties': setting.boolean({
    default: true,
    doc: 'Whether objects allow other properties.',
  }),
  'use.optional.for.nonrequired': setting.boolean({
    default: false,
    doc: 'Whether a property that is not required is optional.',
  }),
  'json.fail.invalid.schema': setting.boolean({
    default: false,
    doc: 'Whether records are validated against the schema.',
  }),
  'flatten.singleton.unions': OFF,
});

function registryConverter<Config extends RegistrySettings>(
  className: string,
  config: ConfigDefinition<Config>,
  formatOf: (config: Config, replaceNullWithDefault: boolean) => DataFormat,
): ConverterPlugin<Config> {
  return {
    kind: 'converter',
    className,
    version: VERSION,
    config,
    create: (settings, context) =>
      new RegistryConverter(
        formatOf(settings, !settings['ignore.default.for.nullables']),
        settings,
        context,
      ),
  };
}

const plugins: readonly Plugin[] = [
  registryConverter(
    'io.confluent.connect.avro.AvroConverter',
    avroConfig,
    (config, replaceNullWithDefault) =>
      avroFormat({
        hasMetadata: config['connect.meta.data'],
        isEnhanced: config['enhanced.avro.schema.support'],
        scrubsNames: config['scrub.invalid.names'],
        replaceNullWithDefault,
      }),
  ),
  registryConverter(
    'io.confluent.connect.protobuf.ProtobufConverter',
    protobufConfig,
    (config, replaceNullWithDefault) =>
      protobufFormat({
        isEnhanced: config['enhanced.protobuf.schema.support'],
        hasOptionalLabels: config['optional.for.nullables'],
        scrubsNames: config['scrub.invalid.names'],
        replaceNullWithDefault,
      }),
  ),
  registryConverter(
    'io.confluent.connect.json.JsonSchemaConverter',
    jsonConfig,
    (config, replaceNullWithDefault) =>
      jsonSchemaFormat({
        decimalFormat: config['decimal.format'],
        allowsOtherProperties: config['object.additional.properties'],
        hasOptionalFields: config['use.optional.for.nonrequired'],
        validates: config['json.fail.invalid.schema'],
        replaceNullWithDefault,
      }),
  ),
];
export default plugins;
