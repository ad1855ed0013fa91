/** Applies the credentials and the TLS settings among rpk's `-X` options. */
import { UserError } from '../../base/user-error.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { printNote } from '../output.ts';

type Security = Pick<ConnectionOptions, 'user' | 'tls' | 'tlsCa'>;

/** The client finds the SASL mechanism itself. */
const APPLIED = /^(?:user|pass|sasl\.mechanism|tls\.(?:enabled|ca))$/;
const OFF = /^(?:0|f|false|)$/i;

/** @throws {UserError} For a client certificate, without which the command would run as another principal. */
export function securityOf(settings: ReadonlyMap<string, string>): Security {
  const tls = [...settings].filter(([name, value]) => name.startsWith('tls.') && !OFF.test(value));
  const refused = tls.find(([name]) => name === 'tls.cert' || name === 'tls.key');
  if (refused !== undefined)
    throw new UserError(
      `rpk -X ${refused[0]} is not supported: for a client certificate, run an odradek command with --command-config`,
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
