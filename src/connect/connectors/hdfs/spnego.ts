/** Kerberos over HTTP (SPNEGO, RFC 4559). Only a sink with `hdfs.authentication.kerberos=true` imports this file. */
import { UserError } from '../../../base/user-error.ts';
import { KerberosLogin } from '../../../platform/kerberos/kerberos-login.ts';
import { encodeSpnegoToken } from '../../../platform/kerberos/protocol/gss-tokens.ts';
import { KerberosError } from '../../../platform/kerberos/protocol/kerberos-error.ts';
import { canonicalHostName } from '../../../platform/net/canonical-host-name.ts';
import { ClientProperties } from '../../../protocol/config/client-properties.ts';
import { readKerberosConfig } from '../../../protocol/sasl/sasl-work.ts';
import { newConnectError } from '../http-request.ts';
import type { Negotiator } from './webhdfs-client.ts';

/** Authenticates to the service `HTTP/host`. As in Hadoop, `_HOST` in the principal stands for this machine. */
export function newNegotiator(principal: string, keytab: string, host: string): Negotiator {
  const options = new Map([
    ['useKeyTab', 'true'],
    ['keyTab', keytab],
    ['principal', principal.replace(/\/_HOST(?=@|$)/, `/${canonicalHostName().toLowerCase()}`)],
    ['serviceName', 'HTTP'],
  ]);
  let login: KerberosLogin;
  try {
    login = KerberosLogin.of(readKerberosConfig(new ClientProperties(new Map()), options));
  } catch (error) {
    rethrow(error);
  }
  return async () => {
    const initiator = await login.initiate(host).catch(rethrow);
    return {
      authorization: `Negotiate ${encodeSpnegoToken(initiator.firstToken).toString('base64')}`,
      verify(header = '') {
        const token = /\bNegotiate +([\w+/=]+)/i.exec(header)?.[1];
        try {
          if (token === undefined) throw new KerberosError('the response has no SPNEGO token');
          initiator.verifySpnegoReply(Buffer.from(token, 'base64'));
        } catch (error) {
          rethrow(error);
        }
        login.confirm(host);
      },
    };
  };
}

function rethrow(cause: unknown): never {
  if (!(cause instanceof UserError)) throw cause;
  const isTemporary = cause instanceof KerberosError && cause.isRetriable;
  throw newConnectError(`Kerberos: ${cause.message}`, isTemporary, { cause });
}
