/** Builds the plug-ins of the built-in transforms, and holds the settings that they share. */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { type ConfigDefinition, type Setting, setting } from '../config.ts';
import type { Data } from '../data.ts';
import { KAFKA_PLUGIN_VERSIONS, type Transform, type TransformPlugin } from '../plugin.ts';
import type { ConnectRecord } from '../record.ts';

export type Side = 'key' | 'value';
type Warn = (message: string) => void;

export const REPLACE_NULL_WITH_DEFAULT: Setting<boolean> = setting.boolean({
  default: true,
  doc: "Whether a null is replaced with its field's default value.",
});

/** Defines a transform of whole records. */
export function recordTransform<Config>(
  name: string,
  config: ConfigDefinition<Config>,
  create: (config: Config, warn?: Warn) => Transform,
): TransformPlugin {
  const className = `org.apache.kafka.connect.transforms.${name}`;
  return { kind: 'transformation', className, ...KAFKA_PLUGIN_VERSIONS, config, create };
}

/** Defines the classes `Name$Key` and `Name$Value` of a transform. */
export function keyValueTransforms<Config>(
  name: string,
  config: ConfigDefinition<Config>,
  create: (config: Config, side: Side, warn?: Warn) => Transform,
): readonly TransformPlugin[] {
  return [
    recordTransform(`${name}$Key`, config, (parsed, warn) => create(parsed, 'key', warn)),
    recordTransform(`${name}$Value`, config, (parsed, warn) => create(parsed, 'value', warn)),
  ];
}

/** Defines the classes `Name$Key` and `Name$Value` of a transform that changes only the key or the value. */
export function dataTransforms<Config>(
  name: string,
  config: ConfigDefinition<Config>,
  create: (config: Config, warn?: Warn) => (data: Data, record: ConnectRecord) => Data,
): readonly TransformPlugin[] {
  return keyValueTransforms(name, config, (parsed, side, warn) => {
    const change = create(parsed, warn);
    return (record) => {
      const data = change(record[side], record);
      if (data === record[side]) return record;
      return side === 'key' ? { ...record, key: data } : { ...record, value: data };
    };
  });
}

/** Checks a list of names that may be empty. */
export function checkNames(names: readonly string[]): string | undefined {
  return names.includes('') ? 'The values must not be empty' : undefined;
}

/** Checks a list of at least one name. */
export function checkNonEmptyNames(names: readonly string[]): string | undefined {
  return names.length === 0 ? 'The list must not be empty' : checkNames(names);
}

export function checkRegex(pattern: string): string | undefined {
  try {
    new JavaRegex(pattern);
    return undefined;
  } catch (error) {
    if (error instanceof JavaRegexError) return `Invalid regex: ${error.message}`;
    throw error;
  }
}
