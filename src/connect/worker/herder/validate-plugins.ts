/** Validates the converters, transforms and predicates that a connector's config names. */

import { messageOf } from '../../../base/error-message.ts';
import type { ConfigReport } from '../../core/config-report.ts';
import { inGroup, type Settings } from '../../core/framework-config.ts';
import { checkPluginVersion } from '../../core/plugin-version.ts';
import { invalidValue, type Setting, setting, withPrefix } from '../../data/config.ts';
import { delegationOf, JAVA_DELEGATE } from '../../data/converters/delegation.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import type { AnyPlugin, CheckedSetting, HostedStagePlugin } from '../../data/hosted-plugin.ts';
import {
  type ConnectorPlugin,
  type ConverterPlugin,
  type ConverterRole,
  createConverter,
} from '../../data/plugin.ts';
import { type PluginCatalog, UnknownPluginError } from '../plugins/catalog.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { withPluginTimeout } from './task-configs.ts';

const ROLES: readonly ConverterRole[] = ['key', 'value', 'header'];
const IMPORTANCES = ['HIGH', 'MEDIUM', 'LOW'];

const STAGES = [
  { list: 'transforms', kind: 'transformation', group: 'Transforms', title: 'Transformation' },
  { list: 'predicates', kind: 'predicate', group: 'Predicates', title: 'Predicate' },
] as const;

/** The settings that the worker adds to every transformation. */
const CONDITION_SETTINGS: Settings = {
  predicate: setting.string({
    default: null,
    doc: 'The alias of the predicate that selects the records to transform.',
  }),
  negate: setting.boolean({ default: false, doc: 'Whether the predicate is inverted.' }),
};

export async function validateStages(
  report: ConfigReport,
  plugins: PluginCatalog,
  connector: ConnectorPlugin,
): Promise<void> {
  for (const stage of STAGES) {
    for (const alias of new Set(report.list(stage.list)))
      await validateStage(report, plugins, stage, alias, connector);
  }
}

async function validateStage(
  report: ConfigReport,
  plugins: PluginCatalog,
  { list, kind, group: groupTitle, title }: (typeof STAGES)[number],
  alias: string,
  connector: ConnectorPlugin,
): Promise<void> {
  const prefix = `${list}.${alias}.`;
  const group = `${groupTitle}: ${alias}`;
  const describe = inGroup(group);
  const type = setting.className(
    describe(0, 'HIGH', 'LONG', `${title} type for ${alias}`, `The class of the ${kind}.`),
  );
  report.add({ type }, prefix);
  const plugin = await findOrReport(report, `${prefix}type`, (name) =>
    plugins.find(kind, name, { version: report.raw[`${prefix}plugin.version`] ?? '', connector }),
  );
  const version = describe(
    1,
    'HIGH',
    'LONG',
    `${title} version for ${alias}`,
    `The required version of the ${kind}.`,
  );
  report.add(
    { 'plugin.version': { ...setting.string(version), default: plugin?.version ?? null } },
    prefix,
  );
  if (plugin === null) return;
  checkVersion(report, plugin, `${prefix}type`, `${prefix}plugin.version`);
  if ('javaHost' in plugin) {
    if (kind === 'transformation') {
      report.add(embed(CONDITION_SETTINGS, group), prefix);
      checkCondition(report, prefix);
    }
    const checking = plugin.javaHost.validate(withPrefix(report.raw, prefix));
    return addHosted(
      report,
      embed(plugin.config.settings, group),
      checking,
      prefix,
      `${prefix}type`,
    );
  }
  const own = { ...plugin.config.settings, ...(kind === 'transformation' && CONDITION_SETTINGS) };
  const isSupported = report.addOthers(plugin.config, prefix);
  const isParsed = report.add(embed(own, group), prefix) && isSupported;
  if (kind === 'transformation') checkCondition(report, prefix);
  try {
    if (isParsed) plugin.create(plugin.config.parse(withPrefix(report.raw, prefix)));
  } catch (error) {
    addFailure(report, error, prefix, `${prefix}type`);
  }
}

/** Moves settings into a group, in the order of Java's `ConfigDef.embed`: required and important ones first. */
function embed(settings: Settings, group: string): Settings {
  const rank = ({ default: fallback, importance = 'MEDIUM' }: Setting): number => {
    return (fallback === undefined ? 0 : IMPORTANCES.length) + IMPORTANCES.indexOf(importance);
  };
  const sorted = Object.entries(settings).sort(
    ([a, left], [b, right]) => rank(left) - rank(right) || (a < b ? -1 : 1),
  );
  return Object.fromEntries(
    sorted.map(([name, one], index) => [name, { ...one, group, orderInGroup: index + 2 }]),
  );
}

function checkCondition(report: ConfigReport, prefix: string): void {
  const predicate = report.text(`${prefix}predicate`);
  if (predicate === '' && Object.hasOwn(report.raw, `${prefix}negate`)) {
    report.addError(
      `${prefix}type`,
      `Config '${prefix}negate' was provided but there is no config '${prefix}predicate' defining a predicate to be negated.`,
    );
  } else if (predicate !== '' && !report.list('predicates').includes(predicate)) {
    const name = `${prefix}predicate`;
    report.addError(name, invalidValue(name, predicate, 'The alias is not listed in predicates.'));
  }
}

export async function validateConverters(
  report: ConfigReport,
  { settings, plugins }: { readonly settings: WorkerSettings; readonly plugins: PluginCatalog },
  connector: ConnectorPlugin,
): Promise<void> {
  for (const role of ROLES) {
    const name = `${role}.converter`;
    const versionName = `${name}.plugin.version`;
    const withDefault = (key: string, value: string | null): Settings => {
      return { [key]: { ...report.settings.get(key)!.definition!, default: value } };
    };
    report.add(withDefault(name, settings.converters.get(name) ?? null));
    const choice = Object.hasOwn(report.raw, name)
      ? { version: report.raw[versionName] ?? '', connector }
      : { version: settings.converters.get(versionName) };
    const plugin = await findOrReport(report, name, (className) =>
      plugins.find('converter', className, choice),
    );
    if (plugin === null) continue;
    report.add(withDefault(versionName, plugin.version));
    checkVersion(report, plugin, name, versionName);
    if (!hasRole(plugin, role)) {
      report.addError(
        name,
        invalidValue(name, plugin.className, `The class cannot convert ${role}s.`),
      );
    } else if (Object.hasOwn(report.raw, name)) {
      // As in Apache Kafka, a connector's converter settings count only if it also names the converter.
      await validateConverter(report, plugins, plugin, name, role);
    }
  }
}

/** Validates the settings of the converter whose class the setting `name` names, and those of its delegate. */
async function validateConverter(
  report: ConfigReport,
  plugins: PluginCatalog,
  plugin: ConverterPlugin | HostedStagePlugin<'converter'>,
  name: string,
  role: ConverterRole,
): Promise<void> {
  const prefix = `${name}.`;
  const raw = { ...withPrefix(report.raw, prefix), 'converter.type': role };
  if ('javaHost' in plugin)
    return addHosted(report, plugin.config.settings, plugin.javaHost.validate(raw), prefix, name);
  const isSupported = report.addOthers(plugin.config, prefix);
  try {
    if (report.add(plugin.config.settings, prefix, raw) && isSupported)
      createConverter(plugin, raw, role);
  } catch (error) {
    addFailure(report, error, prefix, name);
  }
  const key = delegationOf(plugin, role)?.key;
  if (key === undefined) return;
  const delegate = await findOrReport(report, prefix + key, (it) => plugins.find('converter', it));
  if (delegate === null) return;
  if ('javaHost' in delegate) report.addError(prefix + key, JAVA_DELEGATE);
  else await validateConverter(report, plugins, delegate, prefix + key, role);
}

export function hasRole(
  { roles = ['key', 'value'] }: Pick<ConverterPlugin, 'roles'>,
  role: ConverterRole,
): boolean {
  return roles.includes(role);
}

export function checkVersion(
  report: ConfigReport,
  plugin: AnyPlugin,
  className: string,
  versionName: string,
): void {
  const problem = checkPluginVersion(plugin, report.text(versionName));
  if (problem === undefined) return;
  report.addError(className, problem);
  report.addError(versionName, problem);
}

/** Reports the settings of a Java plug-in with the result of its own validation, or with that call's failure at `className`. */
export async function addHosted(
  report: ConfigReport,
  settings: Settings,
  checking: Promise<readonly CheckedSetting[]>,
  prefix: string,
  className: string,
): Promise<void> {
  const checked = await withPluginTimeout('validate its config', checking).catch(
    (error: unknown) => {
      report.addError(className, messageOf(error));
      return [];
    },
  );
  report.addChecked(settings, checked, prefix);
}

/** Reports what a plug-in has thrown, at the setting that the error names or else at `fallbackName`. */
export function addFailure(
  report: ConfigReport,
  error: unknown,
  prefix: string,
  fallbackName: string,
): void {
  const key = error instanceof ConnectConfigError ? error.key : null;
  report.addError(key === null ? fallbackName : prefix + key, messageOf(error));
}

/** Returns the plug-in that a setting names, or null if the setting is absent or the plug-in is unknown. */
async function findOrReport<Found extends AnyPlugin>(
  report: ConfigReport,
  name: string,
  find: (className: string) => Promise<Found>,
): Promise<Found | null> {
  if (report.settings.get(name)?.value === null) return null;
  try {
    const plugin = await find(report.text(name));
    report.setValue(name, plugin.className);
    return plugin;
  } catch (error) {
    if (!(error instanceof UnknownPluginError)) throw error;
    report.addError(name, invalidValue(name, report.text(name), error.message));
    // Without the class, none of its settings can be called unknown.
    report.addChecked({}, [], `${name.replace(/\.type$/, '')}.`);
    return null;
  }
}
