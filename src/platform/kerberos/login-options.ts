/** The options of Java's `Krb5LoginModule` that say where the credentials are. */
import { kerberosFilePath } from '../../protocol/sasl/login-modules.ts';
import type { KerberosConfig } from '../../protocol/sasl/sasl-work.ts';
import { readUserFile } from '../files/user-file.ts';
import type { Krb5Config } from './krb5-config.ts';
import { KerberosConfigError, KerberosError } from './protocol/kerberos-error.ts';
import { type KeytabEntry, keysOf, parseKeytab } from './protocol/keytab.ts';
import { type Principal, parsePrincipal } from './protocol/principal.ts';

type Options = KerberosConfig['options'];

export type Keytab = { readonly path: string; readonly principal: Principal };

/** Returns the keytab and its principal, or null without `useKeyTab=true`. */
export function findKeytab(options: Options, krb5: Krb5Config): Keytab | null {
  if (!isOn(options, 'useKeyTab')) return null;
  const [path, principal] = [options.get('keyTab'), findPrincipal(options, krb5)];
  if (!path || principal === null) {
    throw new KerberosError('useKeyTab=true requires the options keyTab and principal');
  }
  return { path: kerberosFilePath(path), principal };
}

/** Reads the principal's keys, newest first. Throws a `UserError` if there are none. */
export function readKeys({ path, principal }: Keytab): KeytabEntry[] {
  return keysOf(parseKeytab(readUserFile(path), path), principal, path);
}

export function findPrincipal(options: Options, krb5: Krb5Config): Principal | null {
  const text = options.get('principal');
  return text ? parsePrincipal(text, krb5.defaultRealm) : null;
}

/** Returns the path of the credential cache, or null without `useTicketCache=true`. */
export function findCachePath(
  options: Options,
  krb5: Krb5Config,
  environment: NodeJS.ProcessEnv,
): string | null {
  if (!isOn(options, 'useTicketCache')) return null;
  const name =
    options.get('ticketCache') ||
    environment['KRB5CCNAME'] ||
    krb5.libraryDefault('default_ccache_name') ||
    '/tmp/krb5cc_%{uid}';
  // A single letter before the colon is a drive on Windows.
  if (!/^(?!file:)\w{2,}:/i.test(name)) {
    return kerberosFilePath(name).replaceAll('%{uid}', String(process.getuid?.() ?? 0));
  }
  throw new KerberosError(
    `the credential cache ${name} is not a file: set KRB5CCNAME=FILE:PATH, and run kinit again`,
  );
}

/** Returns the first component of the brokers' principals. */
export function serviceNameOf({ options, serviceName }: KerberosConfig): string {
  const inJaas = options.get('serviceName');
  if (inJaas && serviceName && inJaas !== serviceName) {
    throw new KerberosError(
      `the option serviceName is ${inJaas}, but sasl.kerberos.service.name is ${serviceName}`,
    );
  }
  const name = inJaas || serviceName;
  if (name) return name;
  const key = 'sasl.kerberos.service.name';
  throw new KerberosConfigError(
    key,
    `${key} is not set: it is the first part of the brokers' principals, usually kafka`,
  );
}

function isOn(options: Options, name: string): boolean {
  return options.get(name)?.toLowerCase() === 'true';
}
