/**
 * Validates a connector's config: the worker's settings, the connector's own, and those of its converters, transforms
 * and predicates. It loads plug-ins and lets the connector check its external system, but starts nothing.
 */

import type { Properties } from '../../core/config-records.ts';
import {
  ConfigReport,
  checkSinkTopics,
  checkTopicCreation,
  type SettingError,
} from '../../core/config-report.ts';
import { frameworkConfig } from '../../core/framework-config.ts';
import { findIgnoredSettings } from '../../core/ignored-settings.ts';
import { invalidValue } from '../../data/config.ts';
import { type ConnectorHost, connectorHostOf } from '../../data/hosted-plugin.ts';
import type { ConnectorPlugin, SourcePlugin } from '../../data/plugin.ts';
import { withCurrentNames } from '../../data/setting-support.ts';
import { type PluginCatalog, UnknownPluginError } from '../plugins/catalog.ts';
import { checkClientOverrides, findIgnoredOverrides } from '../settings/client-settings.ts';
import type { FileAccess } from '../settings/file-access.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { ApiError, InvalidConnectorError } from './api-error.ts';
import { withPluginTimeout } from './task-configs.ts';
import {
  addFailure,
  addHosted,
  checkVersion,
  validateConverters,
  validateStages,
} from './validate-plugins.ts';

/** A config as a request gives it. JSON's null is a validation error, except in a patch. */
export type SubmittedConfig = ReadonlyMap<string, string | null>;

export type ValidationContext = {
  readonly settings: WorkerSettings;
  readonly plugins: PluginCatalog;
  readonly files: FileAccess;
};

export type Validation = {
  readonly plugin: ConnectorPlugin;
  readonly report: ConfigReport;
  /** The report's errors. They show variables in place of the values of config providers. */
  readonly errors: readonly SettingError[];
  readonly errorCount: number;
  /** The settings that have no effect, and why a Java connector may not work. */
  readonly warnings: readonly string[];
};

/** @throws {ApiError} If `connector.class` is missing or unknown. */
export async function validateConnector(
  config: SubmittedConfig,
  context: ValidationContext,
): Promise<Validation> {
  const plugin = await findConnector(config, context.plugins);
  const { resolved, problems } = resolveAll(config, plugin, context.files);
  const report = new ConfigReport(resolved);
  const framework = frameworkConfig(plugin);
  report.add(framework.settings);
  report.addOthers(framework);
  checkVersion(report, plugin, 'connector.class', 'connector.plugin.version');
  if (plugin.kind === 'sink') checkSinkTopics(report);
  else checkTopicCreation(report);
  await validateStages(report, context.plugins, plugin);
  const isSupported = report.addOthers(plugin.config);
  const host = connectorHostOf(plugin);
  const isParsed =
    (host !== undefined ||
      report.add(plugin.config.settings, '', withCurrentNames(plugin.config, resolved))) &&
    isSupported &&
    problems.length === 0;
  await validateConverters(report, context, plugin);
  for (const { key, message } of checkClientOverrides(
    new Map(Object.entries(resolved)),
    context.settings,
  )) {
    report.addError(key, message);
  }
  for (const { name, message } of problems) report.addError(name, message);
  const hostWarnings = host === undefined ? [] : await checkCompatibility(report, host);
  if (host !== undefined) {
    const checking = isParsed ? host.validate(resolved) : Promise.resolve([]);
    await addHosted(report, plugin.config.settings, checking, '', 'connector.class');
  } else if (isParsed) await validateWithPlugin(report, plugin);
  if (plugin.kind === 'source') await checkExactlyOnce(report, plugin, context.settings, isParsed);
  const errors = report.errors.map(({ name, message }) => {
    const given = config.has(name)
      ? name
      : ([...report.renamed].find(([, it]) => it === name)?.[0] ?? name);
    return {
      name,
      message: redactResolvedValues({ name, message }, config.get(given), resolved[given]),
    };
  });
  const warnings = [
    ...hostWarnings,
    ...findIgnoredSettings(report),
    ...findIgnoredOverrides(new Map(Object.entries(resolved))),
  ];
  return { plugin, report, errors, errorCount: errors.length, warnings };
}

/**
 * Returns a config that is valid, with warnings about settings that have no effect.
 *
 * @throws {ApiError} With all errors of the config.
 */
export async function checkConnector(
  config: SubmittedConfig,
  context: ValidationContext,
): Promise<{
  readonly config: Properties;
  readonly plugin: ConnectorPlugin;
  readonly warnings: readonly string[];
}> {
  const { plugin, errors, warnings } = await validateConnector(config, context);
  if (errors.length === 0) return { config: config as Properties, plugin, warnings };
  throw new InvalidConnectorError(errors.map(({ message }) => message));
}

async function findConnector(
  config: SubmittedConfig,
  plugins: PluginCatalog,
): Promise<ConnectorPlugin> {
  const className = config.get('connector.class')?.trim() ?? '';
  if (className === '')
    throw new ApiError(400, 'Connector config contains no connector type: set connector.class');
  try {
    const version = config.get('connector.plugin.version') ?? '';
    return await plugins.find('connector', className, { version });
  } catch (error) {
    throw error instanceof UnknownPluginError ? new ApiError(400, error.message) : error;
  }
}

function resolveAll(
  config: SubmittedConfig,
  plugin: ConnectorPlugin,
  files: FileAccess,
): {
  readonly resolved: Readonly<Record<string, string>>;
  readonly problems: readonly SettingError[];
} {
  const resolved = new Map<string, string>();
  const problems: SettingError[] = [];
  for (const [name, value] of config) {
    try {
      if (value === null)
        problems.push({
          name,
          message: 'Null value can not be supplied as the configuration value.',
        });
      else resolved.set(name, files.resolveVariables(value));
    } catch (error) {
      resolved.set(name, value!);
      problems.push({ name, message: `Cannot resolve ${name}: ${(error as Error).message}` });
    }
  }
  for (const { key, message } of files.findProblems(plugin, resolved)) {
    problems.push({ name: key, message });
    // A converter reads its key files when it is validated.
    if (/^(?:key|value|header)\.converter\./.test(key)) resolved.delete(key);
  }
  return { resolved: Object.fromEntries(resolved), problems };
}

/** Replaces a message that quotes a config provider's value, or an item of it, because the value may be a secret. */
function redactResolvedValues(
  { name, message }: SettingError,
  given: string | null | undefined,
  resolved: string | undefined,
): string {
  if (typeof given !== 'string' || resolved === undefined || given === resolved) return message;
  const items = resolved.split(',').map((item) => item.trim());
  if (!items.some((item) => item !== '' && message.includes(item))) return message;
  return invalidValue(
    name,
    given,
    'the value from the config provider is not valid for this setting',
  );
}

/** Reports a Java connector that cannot run in this worker. Returns a warning about one that may not work. */
async function checkCompatibility(report: ConfigReport, host: ConnectorHost): Promise<string[]> {
  try {
    const { error, warning } = await withPluginTimeout('validate its config', host.compatibility());
    if (error !== undefined) report.addError('connector.class', error);
    return warning === undefined ? [] : [warning];
  } catch (error) {
    addFailure(report, error, '', 'connector.class');
    return [];
  }
}

async function validateWithPlugin(report: ConfigReport, plugin: ConnectorPlugin): Promise<void> {
  try {
    const checking = plugin.validate?.(plugin.config.parse(report.raw)) ?? Promise.resolve([]);
    for (const { key, message } of await withPluginTimeout('validate its config', checking)) {
      report.addError(key, message);
    }
  } catch (error) {
    addFailure(report, error, '', 'connector.class');
  }
}

async function checkExactlyOnce(
  report: ConfigReport,
  plugin: SourcePlugin,
  { mode }: WorkerSettings,
  isParsed: boolean,
): Promise<void> {
  const host = connectorHostOf(plugin);
  if (report.text('transaction.boundary') === 'connector') {
    report.addError(
      'transaction.boundary',
      (host === undefined
        ? 'The connector does not support connector-defined transaction boundaries with the given configuration. '
        : 'Odradek does not support connector-defined transaction boundaries. ') +
        'Please reconfigure it to use a different transaction boundary definition.',
    );
  }
  const name = 'exactly.once.support';
  if (report.text(name) !== 'required') return;
  if (mode.kind !== 'distributed' || mode.exactlyOnce !== 'enabled') {
    report.addError(name, 'This worker does not have exactly-once source support enabled.');
    return;
  }
  if (!isParsed) return;
  try {
    const isSupported =
      host === undefined
        ? plugin.exactlyOnce?.(plugin.config.parse(report.raw)) === true
        : await withPluginTimeout('validate its config', host.exactlyOnce(report.raw));
    if (isSupported) return;
    report.addError(
      name,
      isSupported === null
        ? 'The connector does not say whether it supports exactly-once semantics. If it does, set this property to "requested".'
        : 'The connector does not support exactly-once semantics with the provided configuration.',
    );
  } catch (error) {
    addFailure(report, error, '', name);
  }
}
