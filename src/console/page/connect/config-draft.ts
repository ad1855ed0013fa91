/** Edits the config of the connector form, and selects the settings that the form shows. */
import { isJsonObject, type Json, parseJson, printJson } from '../../../base/json/lossless-json.ts';
import type { ConnectorConfig, PluginList, SettingView } from '../../connect/config-types.ts';

export const CLASS_SETTING = 'connector.class';

/** Returns the config with one setting changed. An empty value removes the setting, so that its default applies. */
export function withSetting(config: ConnectorConfig, name: string, value: string): ConnectorConfig {
  const changed = Object.entries({ ...config, [name]: value });
  return Object.fromEntries(changed.filter(([key]) => key !== name || value !== ''));
}

/** Parses a config, or a request body with `name` and `config`. Returns a message if the text is neither. */
export function configOfJson(text: string): ConnectorConfig | string {
  let json: Json;
  try {
    json = parseJson(text);
  } catch (error) {
    return (error as Error).message;
  }
  if (!isJsonObject(json)) return 'the config must be a JSON object';
  const inner = json.get('config') ?? null;
  const entries = isJsonObject(inner)
    ? [['name', json.get('name') ?? null] as const, ...inner]
    : [...json];
  const nested = entries.find(([, value]) => Array.isArray(value) || isJsonObject(value));
  if (nested !== undefined)
    return `the value of ${nested[0]} must be a string, a number or a boolean`;
  const given = entries.filter(([, value]) => value !== null);
  return Object.fromEntries(
    given.map(([name, it]) => [name, typeof it === 'string' ? it : printJson(it)]),
  );
}

/** Names each plug-in by its simple class name, or in full if another has the same. */
export function pluginChoices(
  plugins: PluginList['plugins'],
): [className: string, label: string][] {
  const simpleNames = plugins.map(({ className }) => className.split('.').at(-1)!);
  return plugins.map(({ className, type }, at) => {
    const simple = simpleNames[at]!;
    const isUnique = simpleNames.indexOf(simple) === simpleNames.lastIndexOf(simple);
    return [className, `${isUnique ? simple : className} (${type})`];
  });
}

type Filter = {
  readonly isAll: boolean;
  readonly search: string;
  /** The settings that have been essential at some time. This function adds to it. */
  readonly seen: Set<string>;
};

/** Returns the settings by group. By default, these are the ones that are set, required, important or invalid. */
export function settingsToShow(
  declared: readonly SettingView[],
  config: ConnectorConfig,
  { isAll, search, seen }: Filter,
): [group: string, settings: SettingView[]][] {
  const names = new Set(declared.map(({ name }) => name));
  const undeclared = Object.keys(config)
    .filter((name) => !names.has(name))
    .map(undeclaredSetting);
  const groups = new Map<string, SettingView[]>();
  for (const setting of [...declared, ...undeclared]) {
    const { name, group, isRequired, isImportant, errors } = setting;
    if (name === 'name' || name === CLASS_SETTING) continue;
    if (isRequired || isImportant || errors.length > 0 || Object.hasOwn(config, name))
      seen.add(name);
    const isShown = search === '' ? isAll || seen.has(name) : name.includes(search.trim());
    if (isShown) groups.set(group, [...(groups.get(group) ?? []), setting]);
  }
  return [...groups];
}

function undeclaredSetting(name: string): SettingView {
  const unknown = { defaultValue: null, documentation: '', choices: [], errors: [] };
  return {
    name,
    type: 'STRING',
    isRequired: false,
    isImportant: false,
    group: 'Other',
    ...unknown,
  };
}
