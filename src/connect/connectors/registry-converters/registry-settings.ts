/** The settings that Confluent's three registry converters share. */
import { type Setting, setting, tuning, unsupported } from '../../data/config.ts';
import { checkHttpUrl, TRUSTSTORE_HINT } from '../http-request.ts';

const STRATEGY_PACKAGE = 'io.confluent.kafka.serializers.subject.';
const STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'];

function strategy(role: string): Setting<string> {
  const names = STRATEGIES.map((name) => STRATEGY_PACKAGE + name);
  return setting.choice(names, {
    default: names[0]!,
    doc: `How the subject of a ${role} schema is named.`,
  });
}

function checkUrls(urls: readonly string[]): string | undefined {
  const isValid = urls.length > 0 && urls.every((url) => checkHttpUrl(url) === undefined);
  return isValid ? undefined : 'Expected one or more URLs of the form http://host:port';
}

export type RegistrySettings = {
  readonly 'schema.registry.url': readonly string[];
  readonly 'auto.register.schemas': boolean;
  readonly 'normalize.schemas': boolean;
  readonly 'use.latest.version': boolean;
  readonly 'use.schema.id': number;
  readonly 'key.subject.name.strategy': string;
  readonly 'value.subject.name.strategy': string;
  readonly 'basic.auth.credentials.source': 'URL' | 'USER_INFO';
  readonly 'basic.auth.user.info': string | null;
  readonly 'schema.registry.basic.auth.user.info': string | null;
  readonly 'ignore.default.for.nullables': boolean;
  readonly 'max.schemas.per.subject': number;
  readonly 'schemas.cache.config': number;
  readonly 'latest.compatibility.strict': boolean;
  readonly 'use.latest.with.metadata': string | null;
  readonly 'context.name.strategy': string | null;
  readonly 'rule.executors': string | null;
  readonly 'bearer.auth.credentials.source': string | null;
  readonly 'schema.registry.ssl.truststore.location': string | null;
  readonly 'schema.registry.ssl.keystore.location': string | null;
  readonly 'generalized.sum.type.support': boolean;
};

export const REGISTRY_SETTINGS: {
  readonly [Name in keyof RegistrySettings]: Setting<RegistrySettings[Name]>;
} = {
  'schema.registry.url': setting.list({
    importance: 'HIGH',
    check: checkUrls,
    doc: 'The URLs of the schema registry.',
  }),
  'auto.register.schemas': setting.boolean({
    default: true,
    doc: 'Whether a schema is registered on first use.',
  }),
  'normalize.schemas': setting.boolean({
    default: false,
    doc: 'Whether the registry normalizes a schema.',
  }),
  'use.latest.version': setting.boolean({
    default: false,
    doc: "With auto.register.schemas=false, records are written with the subject's latest schema.",
  }),
  'use.schema.id': setting.int({
    default: -1,
    doc: 'With auto.register.schemas=false, records are written with the schema that has this id.',
  }),
  'key.subject.name.strategy': strategy('key'),
  'value.subject.name.strategy': strategy('value'),
  'basic.auth.credentials.source': setting.choice(['URL', 'USER_INFO'], {
    default: 'URL',
    doc: 'Whether the credentials are in the URL or in basic.auth.user.info.',
  }),
  'basic.auth.user.info': setting.password({
    default: null,
    doc: 'The credentials, as user:password.',
  }),
  'schema.registry.basic.auth.user.info': setting.password({
    default: null,
    doc: 'An alias of basic.auth.user.info.',
  }),
  'ignore.default.for.nullables': setting.boolean({
    default: false,
    doc: 'Whether a null stays null in an optional field that has a default.',
  }),
  'max.schemas.per.subject': tuning(setting.int({ default: 1000 })),
  'schemas.cache.config': tuning(setting.int({ default: 1000 })),
  'latest.compatibility.strict': tuning(setting.boolean({ default: true })),
  'use.latest.with.metadata': unsupported(setting.string({ default: null })),
  'context.name.strategy': unsupported(
    setting.string({ default: null }),
    'Put the context in the URL.',
  ),
  'rule.executors': unsupported(setting.string({ default: null })),
  'bearer.auth.credentials.source': unsupported(setting.string({ default: null })),
  'schema.registry.ssl.truststore.location': unsupported(
    setting.string({ default: null }),
    TRUSTSTORE_HINT,
  ),
  'schema.registry.ssl.keystore.location': unsupported(setting.string({ default: null })),
  'generalized.sum.type.support': unsupported(setting.boolean({ default: false })),
};
