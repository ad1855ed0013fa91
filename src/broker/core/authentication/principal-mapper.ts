/**
 * Maps the subject of a client certificate to a principal name with `ssl.principal.mapping.rules` (SslPrincipalMapper),
 * such as `RULE:^CN=(.*?),.*$/$1/L, DEFAULT`. The first rule that matches the whole subject applies.
 */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import { ListenerConfig } from '../config/listener-config.ts';

type Rule = {
  readonly pattern: RegExp;
  readonly replace: (subject: string) => string;
  readonly letters: string;
};

/** Matches `DEFAULT` or `RULE:pattern/replacement/[LU]`. A backslash escapes a slash or a backslash. */
const RULES = /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(,|$)/y;

export class PrincipalMapper {
  /** The rules in order. Null stands for `DEFAULT`, which keeps the subject unchanged. */
  private readonly rules: readonly (Rule | null)[];

  /** Parses the rules. Throws a `ConfigError` that names `key` if one is invalid. */
  constructor(key: string, text: string) {
    const rules: (Rule | null)[] = [];
    const trimmed = text.trim();
    RULES.lastIndex = 0;
    while (RULES.lastIndex < trimmed.length) {
      const start = RULES.lastIndex;
      const match = RULES.exec(trimmed);
      if (match === null) throw invalid(key, text, trimmed.slice(start));
      const [, isDefault, pattern, replacement, letters] = match;
      try {
        rules.push(isDefault === undefined ? newRule(pattern!, replacement!, letters!) : null);
      } catch (error) {
        if (!(error instanceof JavaRegexError)) throw error;
        throw invalid(key, text, `RULE:${pattern}/${replacement}/ (${error.message})`);
      }
    }
    this.rules = rules;
  }

  /** Returns the principal name, or undefined if no rule matches, in which case authentication fails. */
  map(subject: string): string | undefined {
    for (const rule of this.rules) {
      if (rule === null) return subject;
      const { pattern, replace, letters } = rule;
      if (!pattern.test(subject)) continue;
      const name = replace(subject);
      if (letters === 'L') return name.toLowerCase();
      return letters === 'U' ? name.toUpperCase() : name;
    }
    return undefined;
  }
}

/** Returns the listener's principal mapper. Throws a `ConfigError` for an invalid rule. */
export function readPrincipalMapper(config: KafkaConfig, listenerName: string): PrincipalMapper {
  const listener = new ListenerConfig(config, listenerName);
  const key = 'ssl.principal.mapping.rules';
  return new PrincipalMapper(listener.setKeyOf(key), listener.text(key) ?? 'DEFAULT');
}

/**
 * Compiles one principal mapping rule.
 * @throws {JavaRegexError} If the pattern or the replacement is invalid.
 */
function newRule(pattern: string, replacement: string, letters: string): Rule {
  const regex = new JavaRegex(pattern);
  return { pattern: regex.whole, replace: regex.replacer(replacement), letters };
}

function invalid(key: string, text: string, rule: string): ConfigError {
  const valid = 'DEFAULT, or RULE:pattern/replacement/[LU], separated by commas';
  return new ConfigError(key, text, `${key}: Invalid rule: ${rule}`, valid);
}
