/**
 * Maps a Kerberos principal to a user name with `sasl.kerberos.principal.to.local.rules` (KerberosShortNamer). The first
 * rule that matches applies:
 *
 * - `DEFAULT` returns the first component of a name in the default realm.
 * - `RULE:[n:format](filter)s/from/to/g/L` applies to a name of `n` components. In `format`, `$0` is the realm and `$1`
 *   the first component. Everything after the brackets is optional.
 */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { KerberosConfigError, KerberosError } from './kerberos-error.ts';
import { type Principal, principalText } from './principal.ts';

/** Returns the user name, or null if the rule does not match. */
type Rule = (principal: Principal) => string | null;

const RULE = /^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?\/?([LU])?$/;
const PARAMETER = /\$(\d*)/g;
/** Apache Kafka reads a name as `primary/instance`, and cannot parse a longer one. */
const COMPONENTS_MAX = 2;

export class ShortNames {
  private readonly rules: readonly Rule[];

  /** Throws a `KerberosError` if a rule is invalid. */
  constructor(rules: readonly string[], defaultRealm: string) {
    const byDefault: Rule = ({ components, realm }) =>
      realm === defaultRealm ? components[0]! : null;
    this.rules = rules.map((text) => (text === 'DEFAULT' ? byDefault : parseRule(text)));
  }

  /** Throws a `KerberosError` if no rule matches, or if the result is not a valid user name. */
  map(principal: Principal): string {
    const text = principalText(principal);
    for (const rule of principal.components.length > COMPONENTS_MAX ? [] : this.rules) {
      const name = rule(principal);
      if (name === null) continue;
      if (!/^$|[/@]/.test(name)) return name;
      throw new KerberosError(`${text} is mapped to "${name}", which is empty or contains / or @`);
    }
    throw new KerberosError(`no rule in sasl.kerberos.principal.to.local.rules matches ${text}`);
  }
}

function parseRule(text: string): Rule {
  const key = 'sasl.kerberos.principal.to.local.rules';
  const invalid = (why: string): KerberosError =>
    new KerberosConfigError(key, `${key}: Invalid rule: ${text} (${why})`);
  const [, count, format = '', filter, from, to = '', repeats, letters] = RULE.exec(text) ?? [];
  if (count === undefined) throw invalid('expected DEFAULT or RULE:[n:format](filter)s/from/to/');
  for (const [parameter, digits] of format.matchAll(PARAMETER)) {
    if (digits === '' || Number(digits) > Number(count)) throw invalid(`no component ${parameter}`);
  }
  try {
    const whole = filter === undefined ? null : new JavaRegex(filter).whole;
    const regex = from === undefined ? null : new JavaRegex(from);
    // Unlike `replacer`, `firstReplacer` rejects a reference to a missing group, on which Java fails for every client.
    const replaceFirst = regex?.firstReplacer(to);
    const replace = repeats === undefined ? replaceFirst : regex?.replacer(to);
    return ({ components, realm }) => {
      if (components.length !== Number(count)) return null;
      const parts = [realm, ...components];
      const formatted = format.replace(PARAMETER, (_, digits: string) => parts[Number(digits)]!);
      if (whole?.test(formatted) === false) return null;
      const name = replace?.(formatted) ?? formatted;
      if (letters === undefined) return name;
      return letters === 'L' ? name.toLowerCase() : name.toUpperCase();
    };
  } catch (error) {
    throw error instanceof JavaRegexError ? invalid(error.message) : error;
  }
}
