/** The Java class names of the JAAS login modules, and the names of the mechanisms without a password. */
const PACKAGE = 'org.apache.kafka.common.security';

export const PLAIN_MODULE: string = `${PACKAGE}.plain.PlainLoginModule`;
export const SCRAM_MODULE: string = `${PACKAGE}.scram.ScramLoginModule`;
export const BEARER_MODULE: string = `${PACKAGE}.oauthbearer.OAuthBearerLoginModule`;
export const KERBEROS_MODULE = 'com.sun.security.auth.module.Krb5LoginModule';
export const GSSAPI = 'GSSAPI';
export const OAUTHBEARER = 'OAUTHBEARER';

/** Returns the path in the Kerberos module's option `keyTab` or `ticketCache`, which may start with `file:`. */
export function kerberosFilePath(option: string): string {
  return option.replace(/^file:(?:\/\/)?/i, '');
}
