/** Reads `krb5.conf`, which names the default realm, each realm's KDCs and the realms of hosts. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findJavaProperty } from '../config/java-options.ts';
import { listUserDirectory, readUserText } from '../files/user-file.ts';
import { ENCRYPTION_TYPES, encryptionTypesNamed } from './protocol/encryption.ts';
import { KerberosError } from './protocol/kerberos-error.ts';

const DEFAULT_PATH = '/etc/krb5.conf';
const INCLUDE_DEPTH_MAX = 10;
const CLOCK_SKEW_SECONDS = 300;
/** The files of an `includedir` that MIT's library reads. */
const INCLUDED_NAME = /^(?:[\w-]+|[^.].*\.conf)$/;
const DURATION = /^(?:(\d+)\s*h)?\s*(?:(\d+)\s*m)?\s*(?:(\d+)\s*s?)?$/;

/** Returns the files that Java's option names, or else `KRB5_CONFIG`, or else the system's file if it exists. */
export function krb5ConfigPaths(environment: NodeJS.ProcessEnv): string[] {
  const forJava = findJavaProperty(environment['KAFKA_OPTS'], 'java.security.krb5.conf');
  if (forJava !== undefined) return [forJava];
  const listed = (environment['KRB5_CONFIG'] || DEFAULT_PATH).split(delimiter);
  const existing = listed.filter((path) => existsSync(path));
  // A list may name optional files. If none exists, reading the first reports the mistake.
  return existing.length === 0 && environment['KRB5_CONFIG'] ? listed.slice(0, 1) : existing;
}

export class Krb5Config {
  /** The values of each relation in file order, by its section, subsections and name, joined with newlines. */
  private readonly relations: Map<string, string[]> = new Map();

  /** Throws a `UserError` if a file is unreadable or invalid. */
  constructor(paths: readonly string[]) {
    for (const path of paths) this.read(path, 0);
  }

  get defaultRealm(): string | null {
    return this.libraryDefault('default_realm') ?? null;
  }

  get clockSkewMs(): number {
    const text = this.libraryDefault('clockskew') || String(CLOCK_SKEW_SECONDS);
    const match = DURATION.exec(text);
    if (match === null) throw new KerberosError(`krb5.conf: invalid clockskew "${text}"`);
    const [, hours = 0, minutes = 0, seconds = 0] = match;
    return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  }

  /** The encryption types to request for a service ticket's session key. A list without an AES type is ignored. */
  get sessionKeyTypes(): readonly number[] {
    const list =
      this.libraryDefault('default_tgs_enctypes') ?? this.libraryDefault('permitted_enctypes');
    const types = new Set<number>();
    for (const word of (list ?? '').toLowerCase().split(/[\s,]+/)) {
      for (const type of encryptionTypesNamed(word.replace(/^[+-]/, ''))) {
        if (word.startsWith('-')) types.delete(type);
        else types.add(type);
      }
    }
    return types.size > 0 ? [...types] : ENCRYPTION_TYPES;
  }

  libraryDefault(name: string): string | undefined {
    return this.values('libdefaults', name)[0];
  }

  /** Returns whether a boolean of `[libdefaults]`, which is true by default, is turned off. */
  isOff(name: string): boolean {
    return /^(?:false|no|n|nil|off|0)$/i.test(this.libraryDefault(name) ?? '');
  }

  kdcsOf(realm: string): readonly string[] {
    return this.values('realms', realm, 'kdc');
  }

  /** Returns the realm that `[domain_realm]` gives to the host or to its nearest domain. */
  realmOf(host: string): string | undefined {
    for (let rest = host; rest !== ''; rest = rest.replace(/^\.|^[^.]+/, '')) {
      const [realm] = this.values('domain_realm', rest);
      if (realm !== undefined) return realm;
    }
    return undefined;
  }

  private values(...names: readonly string[]): readonly string[] {
    return this.relations.get(names.join('\n')) ?? [];
  }

  private read(path: string, depth: number): void {
    if (depth > INCLUDE_DEPTH_MAX) throw new KerberosError(`${path} includes itself`);
    let scope: string[] = [];
    const lines = readUserText(path).split(/\r?\n/);
    for (let at = 0; at < lines.length; at++) {
      const line = lines[at]!.trim();
      const [, directive, target] = /^(include|includedir)\s+([^=\s].*)$/.exec(line) ?? [];
      const section = /^\[([^\]]+)\]/.exec(line)?.[1];
      const [, name, value] = /^([^=\s*]+)\*?\s*=\s*(.*)$/.exec(line) ?? [];
      if (target !== undefined) {
        const included = directive === 'include' ? [target] : includedFiles(target);
        for (const file of included) this.read(file, depth + 1);
      } else if (section !== undefined) scope = [section];
      else if (scope.length === 0 || /^(?:[#;]|$)/.test(line)) continue;
      else if (line.startsWith('}') && scope.length > 1) scope.pop();
      else if (name === undefined) {
        throw new KerberosError(`${path}, line ${at + 1}: expected NAME = VALUE`);
      } else if (value === '{') scope.push(name);
      else if (value === '' && lines[at + 1]?.trim() === '{') {
        scope.push(name);
        at++;
      } else {
        const key = [...scope, name].join('\n');
        this.relations.set(key, [...this.values(key), value!.replace(/^"(.*)"$/, '$1')]);
      }
    }
  }
}

function includedFiles(directory: string): string[] {
  const names = listUserDirectory(directory).filter((name) => INCLUDED_NAME.test(name));
  return names.sort().map((name) => join(directory, name));
}
