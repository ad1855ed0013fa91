/** Kerberos principal names, such as `kafka/broker1.example.com@EXAMPLE.COM`. */
import { KerberosError } from './kerberos-error.ts';

export type Principal = { readonly components: readonly string[]; readonly realm: string };

const NAME = /^([^@/]+(?:\/[^@/]+)*)(?:@([^@/]+))?$/;
const LOGGED_CHARS_MAX = 256;

/** Parses a name from a config. A name without a realm is in `defaultRealm`. */
export function parsePrincipal(text: string, defaultRealm: string | null): Principal {
  const [, name, realm = defaultRealm] = NAME.exec(text) ?? [];
  if (name === undefined) {
    throw new KerberosError(`invalid principal "${text}": expected NAME[/HOST][@REALM]`);
  }
  if (realm !== null) return { components: name.split('/'), realm };
  throw new KerberosError(`the principal ${text} has no realm, and krb5.conf has no default_realm`);
}

/** Formats a name for a message. It may come from an unauthenticated client, so it is made printable and short. */
export function principalText({ components, realm }: Principal): string {
  return `${components.join('/')}@${realm}`.slice(0, LOGGED_CHARS_MAX).replace(/\p{C}/gu, '?');
}

export function isSamePrincipal(one: Principal, other: Principal): boolean {
  return (
    one.realm === other.realm &&
    one.components.length === other.components.length &&
    one.components.every((component, at) => component === other.components[at])
  );
}

/** Returns the name under which the KDC of `issuer` issues ticket-granting tickets (TGTs) for `realm`. */
export function ticketGrantingService(realm: string, issuer: string = realm): Principal {
  return { components: ['krbtgt', realm], realm: issuer };
}

/** Returns the realm in which a TGT for this service is valid, or null if the service is not a KDC. */
export function grantedRealmOf({ components }: Principal): string | null {
  return components.length === 2 && components[0] === 'krbtgt' ? components[1]! : null;
}
