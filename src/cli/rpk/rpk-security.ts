/** Applies the credentials and the TLS settings among rpk's `-X` options and environment variables. */
import { UserError } from '../../base/user-error.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { printNote } from '../output.ts';

type Security = Pick<ConnectionOptions, 'user' | 'tls' | 'tlsCa'>;

/** The client finds the SASL mechanism itself. */
const APPLIED = /^(?:user|pass|sasl\.mechanism|tls\.(?:enabled|ca))$/;
/** Each setting has a variable, such as `RPK_TLS_CA`, and some have a former one too. `-X` takes precedence. */
const VARIABLES: { readonly [setting: string]: readonly string[] } = {
  user: ['RPK_USER', 'REDPANDA_SASL_USERNAME'],
  pass: ['RPK_PASS', 'REDPANDA_SASL_PASSWORD'],
  'tls.enabled': ['RPK_TLS_ENABLED'],
  'tls.ca': ['RPK_TLS_CA', 'REDPANDA_TLS_CA', 'REDPANDA_TLS_TRUSTSTORE'],
  'tls.cert': ['RPK_TLS_CERT', 'REDPANDA_TLS_CERT'],
  'tls.key': ['RPK_TLS_KEY', 'REDPANDA_TLS_KEY'],
};
const OFF = /^(?:0|f|false|)$/i;

/** @throws {UserError} For a client certificate, without which the command would run as another principal. */
export function securityOf(given: ReadonlyMap<string, string>, env: Environment): Security {
  const settings = new Map(given);
  for (const [name, variables] of Object.entries(VARIABLES)) {
    const value = variables.map((it) => env[it]).find(Boolean);
    if (value !== undefined && !given.has(name)) settings.set(name, value);
  }
  const tls = [...settings].filter(([name, value]) => name.startsWith('tls.') && !OFF.test(value));
  const refused = tls.find(([name]) => name === 'tls.cert' || name === 'tls.key');
  if (refused !== undefined)
    throw new UserError(
      `rpk's setting ${refused[0]} is not supported: for a client certificate, run an odradek command with --command-config`,
    );
  for (const name of settings.keys())
    if (!APPLIED.test(name)) printNote(`odradek: rpk ignores -X ${name}`);
  const [user, password] = [settings.get('user'), settings.get('pass')];
  return {
    user: user && password ? `${user}:${password}` : user || undefined,
    tls: tls.length > 0,
    tlsCa: settings.get('tls.ca') || undefined,
  };
}

export function connectionWords(options: ConnectionOptions): string[] {
  const { bootstrapServer, user, tls, tlsCa } = options;
  return [
    ...(bootstrapServer === undefined ? [] : ['--bootstrap-server', bootstrapServer]),
    ...(user === undefined ? [] : ['--user', user]),
    ...(tls ? ['--tls'] : []),
    ...(tlsCa === undefined ? [] : ['--tls-ca', tlsCa]),
  ];
}
