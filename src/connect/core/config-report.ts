/** The result of validating a connector's config: each setting with its definition, its value and its errors. */

import { JavaRegex } from '../../base/text/java-regex/java-regex.ts';
import {
  type ConfigDefinition,
  formatSetting,
  type RawConfig,
  type Setting,
  type SettingValue,
  setting,
  validateSetting,
  withPrefix,
} from '../data/config.ts';
import type { CheckedSetting } from '../data/hosted-plugin.ts';
import {
  currentName,
  FOREIGN_SETTING,
  findRefusedSettings,
  settingStatus,
} from '../data/setting-support.ts';
import { checkRegex } from '../data/transforms/define-transform.ts';
import type { Settings } from './framework-config.ts';

export type ReportedSetting = {
  /** Null for a key that has an error but no definition. */
  readonly definition: Setting | null;
  /** The name within the plug-in that defines the setting, without a prefix such as `transforms.a.`. */
  readonly localName: string;
  readonly value: SettingValue;
  readonly errors: string[];
  /** Default: true. */
  readonly isVisible?: boolean;
};

export type SettingError = { readonly name: string; readonly message: string };

const STAGE_SETTING = /^(?:transforms|predicates|(?:key|value|header)\.converter)\./;

export class ConfigReport {
  /** The config, with its variables resolved. */
  readonly raw: RawConfig;
  /** The given former names of settings, each with its current name. */
  readonly renamed: Map<string, string> = new Map();
  /** The replacement of each deprecated class, by the setting that names the class. */
  readonly successors: Map<string, string> = new Map();
  /** The given names that a plug-in may read without declaring them. */
  readonly openNames: Set<string> = new Set();
  private readonly settingByName: Map<string, ReportedSetting> = new Map();
  /** The given names that a plug-in declares without a type. */
  private readonly otherNames: Set<string> = new Set();

  constructor(raw: RawConfig) {
    this.raw = raw;
  }

  get settings(): ReadonlyMap<string, ReportedSetting> {
    return this.settingByName;
  }

  get errors(): SettingError[] {
    return [...this.settingByName].flatMap(([name, { errors }]) =>
      errors.map((message) => ({ name, message })),
    );
  }

  /**
   * Validates settings and adds them to the report. Returns whether all are valid.
   *
   * @param prefix Precedes each name in the config.
   * @param raw Used in place of the connector's config. Its names have no prefix, and so neither have the messages.
   */
  add(settings: Settings, prefix: string = '', raw?: RawConfig): boolean {
    let isValid = true;
    for (const [localName, definition] of Object.entries(settings)) {
      const name = prefix + localName;
      const { value, errors } = validateSetting(
        raw ? localName : name,
        definition,
        raw ?? this.raw,
      );
      const earlier = this.settingByName.get(name)?.errors ?? [];
      this.settingByName.set(name, {
        definition,
        localName,
        value,
        errors: [...new Set([...earlier, ...errors])],
      });
      isValid &&= errors.length === 0;
    }
    return isValid;
  }

  /** Adds the settings of a Java plug-in, which has validated them itself, and may also read any that it does not declare. */
  addChecked(settings: Settings, checked: readonly CheckedSetting[], prefix: string = ''): void {
    const checkedByName = new Map(checked.map((it) => [it.name, it]));
    for (const [localName, declared] of Object.entries(settings)) {
      // The worker needs its own parsed value of a setting that both declare, such as `topics`.
      if (this.settingByName.get(prefix + localName)?.definition) continue;
      const {
        value = null,
        recommended = [],
        isVisible = true,
      } = checkedByName.get(localName) ?? {};
      const errors = this.settingByName.get(prefix + localName)?.errors ?? [];
      const definition = { ...declared, recommended };
      this.settingByName.set(prefix + localName, {
        definition,
        localName,
        value,
        errors,
        isVisible,
      });
    }
    for (const { name, errors } of checked)
      for (const it of errors) this.addError(prefix + name, it);
    for (const name of Object.keys(withPrefix(this.raw, prefix)))
      if (!STAGE_SETTING.test(name)) this.openNames.add(prefix + name);
  }

  /** Checks the settings that a plug-in declares without a type. Returns whether none of them is refused. */
  addOthers(definition: ConfigDefinition, prefix: string = ''): boolean {
    const raw = withPrefix(this.raw, prefix);
    const { replaced = {}, successor } = definition.others ?? {};
    if (successor !== undefined) this.successors.set(`${prefix}type`, successor);
    for (const name of Object.keys(raw)) {
      if (Object.hasOwn(replaced, name)) this.renamed.set(prefix + name, prefix + replaced[name]);
      const found = settingStatus(definition, name);
      if (found.status !== 'unknown' && found !== FOREIGN_SETTING)
        this.otherNames.add(prefix + name);
      const current = currentName(definition.others ?? {}, name);
      if (current !== name && found.status !== 'unknown')
        this.renamed.set(prefix + name, prefix + current);
    }
    const refused = findRefusedSettings(definition, raw);
    for (const { key, message } of refused) this.addError(prefix + key, message);
    return refused.length === 0;
  }

  isKnown(name: string): boolean {
    return this.settingByName.has(name) || this.otherNames.has(name);
  }

  addError(name: string, message: string): void {
    const value = Object.hasOwn(this.raw, name) ? this.raw[name]! : null;
    const reported = this.settingByName.get(name) ?? {
      definition: null,
      localName: name,
      value,
      errors: [],
    };
    this.settingByName.set(name, reported);
    if (!reported.errors.includes(message)) reported.errors.push(message);
  }

  /** Replaces the reported value of a setting, such as an alias by its class name. */
  setValue(name: string, value: SettingValue): void {
    this.settingByName.set(name, { ...this.settingByName.get(name)!, value });
  }

  /** Returns the parsed value of a setting as text, or the empty string if it has none. */
  text(name: string): string {
    const { definition, value = null } = this.settingByName.get(name) ?? {};
    return formatSetting(definition?.type ?? 'STRING', value) ?? '';
  }

  list(name: string): readonly string[] {
    const value = this.settingByName.get(name)?.value;
    return Array.isArray(value) ? value : [];
  }
}

/** Checks that a sink selects its topics in exactly one way, and does not consume its own dead letters. */
export function checkSinkTopics(report: ConfigReport): void {
  const topics = report.list('topics').filter((topic) => topic !== '');
  const pattern = report.text('topics.regex');
  const deadLetters = report.text('errors.deadletterqueue.topic.name');
  if (topics.length > 0 === (pattern !== '')) {
    const message =
      pattern === ''
        ? 'Must configure one of topics or topics.regex'
        : 'topics and topics.regex are mutually exclusive options, but both are set.';
    report.addError('topics', message);
    report.addError('topics.regex', message);
  }
  if (deadLetters === '') return;
  const prohibition = `The DLQ topic '${deadLetters}' may not be`;
  if (topics.includes(deadLetters)) {
    const list = `('topics=[${topics.join(', ')}]')`;
    report.addError(
      'topics',
      `${prohibition} included in the list of topics ${list} consumed by the connector`,
    );
  } else if (checkRegex(pattern) === undefined && new JavaRegex(pattern).whole.test(deadLetters)) {
    const regex = `('topics.regex=${pattern}')`;
    report.addError(
      'topics.regex',
      `${prohibition} included in the regex matching the topics ${regex} consumed by the connector`,
    );
  }
}

/** Checks the `topic.creation.*` rules of a source (KIP-158). Apache Kafka checks them only when the connector starts. */
export function checkTopicCreation(report: ConfigReport): void {
  const groups = report.list('topic.creation.groups').filter((group) => group !== 'default');
  const hasDefaults = Object.keys(report.raw).some((name) =>
    name.startsWith('topic.creation.default.'),
  );
  if (groups.length === 0 && !hasDefaults) return;
  const checkCount = (count: number): string | undefined => {
    return count > 0 || count === -1
      ? undefined
      : "Value must be positive, or -1 for the broker's default";
  };
  const patterns = setting.list({
    default: [],
    check: (list) => list.map(checkRegex).find(Boolean),
  });
  for (const group of ['default', ...groups]) {
    const count = { ...(group !== 'default' && { default: -1 }), check: checkCount };
    const rules = {
      partitions: setting.int(count),
      'replication.factor': setting.short(count),
      include: patterns,
      exclude: patterns,
    };
    for (const [rule, definition] of Object.entries(rules)) {
      const name = `topic.creation.${group}.${rule}`;
      const [error] = validateSetting(name, definition, report.raw).errors;
      if (error !== undefined) report.addError(name, error);
    }
  }
}
