import { ConnectConfigError } from '../../../data/errors.ts';
import { type ParameterTable, parameterStatus } from '../../sql/driver-parameters.ts';

/** A driver ignores a name that it does not know. If the name asks for security, the user must learn that. */
const SECURITY_NAME = /ssl|tls|cert|trust|encrypt|cipher/i;

/** The parameters of a JDBC URL. Names ignore case. Errors never repeat a value: it may be a secret. */
export class Parameters {
  private readonly unread = new Map<string, { name: string; value: string }>();

  /** If two entries have the same name, the later one replaces the earlier one. */
  constructor(entries: Iterable<readonly [name: string, value: string]>) {
    for (const [name, value] of entries) this.unread.set(name.toLowerCase(), { name, value });
  }

  take(name: string): string | null {
    const value = this.unread.get(name.toLowerCase())?.value ?? null;
    this.unread.delete(name.toLowerCase());
    return value;
  }

  choice<const T extends string>(name: string, values: readonly T[]): T | null {
    const value = this.take(name)?.toLowerCase();
    if (value === undefined) return null;
    const match = values.find((it) => it.toLowerCase() === value);
    if (match !== undefined) return match;
    throw invalidUrl(`the parameter ${name} must be one of ${values.join(', ')}`);
  }

  flag(name: string): boolean | null {
    const value = this.choice(name, ['true', 'false', 'yes', 'no', 'on', 'off', '1', '0', '']);
    return value === null ? null : !['false', 'no', 'off', '0'].includes(value);
  }

  /** Returns 0 if the parameter is absent. */
  durationMs(name: string, unitMs: number): number {
    const value = this.take(name) ?? '0';
    if (/^\d{1,9}$/.test(value)) return Math.min(Number(value) * unitMs, 2 ** 31 - 1);
    throw invalidUrl(`the parameter ${name} must be a whole number`);
  }

  /** Throws for a refused parameter that was not taken. Returns the names that the Java driver does not know either. */
  checkRest(table: ParameterTable): string[] {
    return [...this.unread.values()].flatMap(({ name, value }) => {
      const found = parameterStatus(table, name, value);
      if (found?.status === 'refused')
        throw invalidUrl(`Odradek does not implement the parameter ${name}: ${found.reason}`);
      if (found !== null) return [];
      if (SECURITY_NAME.test(name) && !/^(false|disabled?)$/i.test(value))
        throw invalidUrl(`this database has no parameter ${name}, so it would not secure anything`);
      return [name];
    });
  }
}

export function invalidUrl(reason: string): ConnectConfigError {
  return new ConnectConfigError(`Invalid connection.url: ${reason}`, 'connection.url');
}
