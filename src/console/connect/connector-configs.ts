/** Validates, creates, changes and deletes connectors. The secrets of an existing config stay on the server. */
import type { Request } from '../../http/fastify.ts';
import { BadRequestError, NotFoundError, stringParam } from '../../http/query.ts';
import { digestOf } from '../digest.ts';
import { callForJson, pathSegment, type ServiceCall } from '../http-services.ts';
import { bodyOf, nameOf } from '../request-fields.ts';
import type { UserClient } from '../user-client.ts';
import {
  type ConnectorConfig,
  type ConnectorDraft,
  HIDDEN_VALUE,
  type PluginList,
  type SettingView,
  type Validation,
} from './config-types.ts';

type RestDefinition = {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string | null;
  readonly group: string | null;
};
type RestSetting = {
  readonly definition: RestDefinition | null;
  readonly value: {
    readonly name: string;
    readonly recommended_values: readonly string[];
    readonly errors: readonly string[];
    readonly visible: boolean;
  } | null;
};

/** Matches the prefix of a transform's, predicate's or converter's settings, in the setting that names its class. */
const STAGE_CLASS =
  /^(?:(?:transforms|predicates)\..+(?=\.type$)|(?:key|value|header)\.converter$)/;
/** Matches the names of secrets that no definition marks as such, such as those of client overrides. */
const SECRET_NAME =
  /password|secret|token|credentials?$|jaas|user\.info|private\.key|(?:api|access)\.key|keystore\.key/i;
/** Matches a URL or a connection string with a password. */
const SECRET_VALUE = /:\/\/[^/@\s]*:[^/@\s]*@|(?:password|pwd)=/i;
/** Matches a variable of a config provider, which names a secret without revealing it. */
const VARIABLE = /^\$\{[^}]*\}$/;
/** Match the HTML in the documentation of Java's settings, but not a placeholder such as `<topic>`. */
const INLINE_TAG = /<\/?(?:code|b|i|em|strong|a(?: href=[^>]*)?)>/g;
const BLOCK_TAG = /<\/?(?:p|ul|ol|li|br) ?\/?>/g;

export async function listPlugins(own: UserClient): Promise<PluginList> {
  const call = await own.service('connect', 'read');
  const found = await callForJson<{ class: string; type: string }[]>(
    call,
    'GET',
    '/connector-plugins',
  );
  // A worker lists each version of a class.
  const typeByClass = new Map(found.map((it) => [it.class, it.type]));
  return { plugins: Array.from(typeByClass, ([className, type]) => ({ className, type })) };
}

export async function readConfig(own: UserClient, request: Request): Promise<ConnectorDraft> {
  const call = await own.service('connect', 'change');
  const config = await storedConfig(call, nameOf(request));
  const secrets = await secretNamesOf(call, config);
  const shown = Object.entries(config).map(([name, value]) => [
    name,
    secrets.has(name) ? HIDDEN_VALUE : value,
  ]);
  const base = Object.entries(config).map(([name, value]) => [name, digestOf(value)]);
  return { config: Object.fromEntries(shown), base: Object.fromEntries(base) };
}

/** Validates a config. The query parameter `name` names the connector whose secrets it keeps, if there is one. */
export async function validateConfig(
  own: UserClient,
  { query, body }: Request,
): Promise<Validation> {
  const draft = draftOf(body);
  const call = await own.service('connect', 'change');
  const { config, redact } = await resolveDraft(call, stringParam('name', query['name']), draft);
  const path = `/connector-plugins/${pathSegment(config['connector.class'] ?? '')}/config/validate`;
  const { configs } = await callForJson<{ configs: RestSetting[] }>(
    call,
    'PUT',
    path,
    config,
  ).catch(rethrow(redact));
  return { settings: configs.flatMap((it) => settingOf(it, redact)) };
}

export async function createConnector(own: UserClient, { body }: Request): Promise<void> {
  const draft = draftOf(body);
  const call = await own.service('connect', 'change');
  const { config } = await resolveDraft(call, undefined, draft);
  await call('POST', '/connectors', { name: config['name'] ?? '', config });
}

export async function changeConnector(own: UserClient, request: Request): Promise<void> {
  const [name, draft] = [nameOf(request), draftOf(request.body)];
  const call = await own.service('connect', 'change');
  const { config, redact } = await resolveDraft(call, name, draft);
  await call('PUT', `/connectors/${pathSegment(name)}/config`, config).catch(rethrow(redact));
}

export async function deleteConnector(own: UserClient, request: Request): Promise<void> {
  const call = await own.service('connect', 'change');
  await call('DELETE', `/connectors/${pathSegment(nameOf(request))}`);
}

function draftOf(body: unknown): ConnectorDraft {
  const { config, base } = bodyOf<ConnectorDraft>(body);
  return { config: configOf(config), base: base === undefined ? undefined : configOf(base) };
}

function configOf(given: unknown): ConnectorConfig {
  const config = bodyOf<ConnectorConfig>(given);
  for (const [name, value] of Object.entries(config)) {
    if (typeof value !== 'string')
      throw new BadRequestError(`the value of ${name} must be a string`);
  }
  return config as ConnectorConfig;
}

/**
 * Rejects a placeholder that stands for no stored secret, as in a config that was copied from another connector, and
 * one that has become part of a secret.
 */
async function checkNoPlaceholder(
  call: ServiceCall,
  config: ConnectorConfig,
  stored: ConnectorConfig,
): Promise<void> {
  for (const [name, value] of Object.entries(config)) {
    if (value === stored[name] || !value.includes(HIDDEN_VALUE)) continue;
    if (value === HIDDEN_VALUE)
      throw new BadRequestError(`${name} is the placeholder ${HIDDEN_VALUE}: enter its real value`);
    // A stored value can be secret by its content alone, as a URL with a password is.
    for (const each of [config, { ...config, ...stored }]) {
      if (!(await secretNamesOf(call, each)).has(name)) continue;
      throw new BadRequestError(
        `${name} contains the placeholder ${HIDDEN_VALUE}: replace all of it with the new value`,
      );
    }
  }
}

/** Returns a connector's config. A null value, which Connect treats as unset, is omitted. */
async function storedConfig(call: ServiceCall, name: string): Promise<ConnectorConfig> {
  const path = `/connectors/${pathSegment(name)}/config`;
  const config = await callForJson<Record<string, string | null>>(call, 'GET', path);
  return Object.fromEntries(
    Object.entries(config).flatMap(([key, it]) => (it === null ? [] : [[key, it]])),
  );
}

/** Returns the settings that have the type PASSWORD in the latest version of a plug-in, or in the one that a config pins. */
async function passwordsOf(
  call: ServiceCall,
  className: string,
  version?: string,
): Promise<string[]> {
  const latest = version ? await passwordsOf(call, className) : [];
  const query = version ? `?version=${encodeURIComponent(version)}` : '';
  const path = `/connector-plugins/${pathSegment(className)}/config${query}`;
  // Workers before Kafka 3.2 lack this route, and the plug-in may have been removed.
  const definitions = await callForJson<RestDefinition[]>(call, 'GET', path).catch(
    (error: Error) => {
      if (error instanceof NotFoundError || error instanceof BadRequestError) return [];
      throw error;
    },
  );
  return latest.concat(definitions.filter((it) => it.type === 'PASSWORD').map((it) => it.name));
}

async function secretNamesOf(call: ServiceCall, config: ConnectorConfig): Promise<Set<string>> {
  const passwords = new Set(
    await passwordsOf(call, config['connector.class'] ?? '', config['connector.plugin.version']),
  );
  for (const [name, className] of Object.entries(config)) {
    const prefix = STAGE_CLASS.exec(name)?.[0];
    if (prefix === undefined || !/^[\w.$]+$/.test(className.trim())) continue;
    for (const it of await passwordsOf(call, className.trim(), config[`${prefix}.plugin.version`]))
      passwords.add(`${prefix}.${it}`);
  }
  const isSecret = ([name, value]: readonly [string, string]): boolean =>
    isSecretByItself(name, value) || (passwords.has(name) && value !== '' && !VARIABLE.test(value));
  return new Set(
    Object.entries(config)
      .filter(isSecret)
      .map(([name]) => name),
  );
}

function isSecretByItself(name: string, value: string): boolean {
  return (
    value !== '' && !VARIABLE.test(value) && (SECRET_NAME.test(name) || SECRET_VALUE.test(value))
  );
}

type Redact = (message: string) => string;

/** Returns the config that a draft stands for. `redact` removes the stored secrets from an error message. */
async function resolveDraft(
  call: ServiceCall,
  name: string | undefined,
  { config: draft, base }: ConnectorDraft,
): Promise<{ readonly config: ConnectorConfig; readonly redact: Redact }> {
  const stored = name === undefined ? {} : await storedConfig(call, name);
  const kept = Object.entries(stored).filter(
    ([key, value]) => draft[key] === HIDDEN_VALUE && value !== '',
  );
  const config =
    base === undefined ? { ...draft, ...Object.fromEntries(kept) } : merge(base, draft, stored);
  await checkNoPlaceholder(call, config, stored);
  // Another client may have added a secret that the draft does not have.
  const added = Object.entries(config).filter(
    ([key, value]) => value !== draft[key] && isSecretByItself(key, value),
  );
  const secrets = [...kept, ...added].map(([, value]) => value);
  return {
    config,
    redact: (message) => secrets.reduce((text, it) => text.replaceAll(it, HIDDEN_VALUE), message),
  };
}

/**
 * Applies the user's changes to the config that is stored now.
 * @throws BadRequestError If another client has changed one of the same settings, or the plug-in.
 */
function merge(
  base: ConnectorConfig,
  draft: ConnectorConfig,
  stored: ConnectorConfig,
): ConnectorConfig {
  const [digests, ours, merged] = [base, draft, stored].map((it) => new Map(Object.entries(it)));
  const isOriginal = (name: string, value: string | undefined): boolean =>
    digests!.get(name) === (value === undefined ? undefined : digestOf(value));
  const conflicts: string[] = [];
  for (const name of new Set([...digests!.keys(), ...ours!.keys()])) {
    const [value, current] = [ours!.get(name), merged!.get(name)];
    const isUntouched = isOriginal(name, value) || (value === HIDDEN_VALUE && digests!.has(name));
    if (value === current || (isUntouched && name !== 'connector.class')) continue;
    if (!isOriginal(name, current)) conflicts.push(name);
    else if (value === undefined) merged!.delete(name);
    else merged!.set(name, value);
  }
  if (conflicts.length === 0) return Object.fromEntries(merged!);
  throw new BadRequestError(
    `another client has changed ${conflicts.join(', ')} since this form opened: reload the page, and edit again`,
  );
}

function rethrow(redact: Redact): (error: Error) => never {
  return (error) => {
    error.message = redact(error.message);
    throw error;
  };
}

function settingOf({ definition, value }: RestSetting, redact: Redact): SettingView[] {
  const name = definition?.name ?? value?.name;
  const errors = value?.errors ?? [];
  if (name === undefined || (value?.visible === false && errors.length === 0)) return [];
  const setting = {
    name,
    type: definition?.type ?? 'STRING',
    isRequired: definition?.required ?? false,
    isImportant: definition?.importance === 'HIGH',
    group: definition?.group ?? '',
    defaultValue: definition?.default_value ?? null,
    documentation: (definition?.documentation ?? '')
      .replace(INLINE_TAG, '')
      .replace(BLOCK_TAG, ' '),
    choices: value?.recommended_values ?? [],
    errors: errors.map(redact),
  };
  return [setting];
}
