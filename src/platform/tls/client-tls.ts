/** Client-side TLS, for connections to other nodes and for the CLI commands. */
import { isIP } from 'node:net';
import { type ConnectionOptions, connect, createSecureContext, type TLSSocket } from 'node:tls';
import { ClientProperties } from '../../protocol/config/client-properties.ts';
import { readClientTlsConfig, type TlsConfig } from '../../protocol/config/tls-config.ts';
import { sharedLookup } from '../net/shared-lookup.ts';
import { LOOKS_SELF_SIGNED, SameSubjectVerifier } from './same-subject.ts';
import { loadTlsOptions, withTrustAnchors } from './tls-options.ts';

/** TLS options with the stores already loaded. They are created once and reused for every connection. */
export type ClientTls = Pick<ConnectionOptions, 'secureContext' | 'checkServerIdentity'> & {
  readonly sameSubject: SameSubjectVerifier;
};

/**
 * Loads the stores and returns client TLS options. Throws a `ConfigError` that names the config whose file is unusable.
 */
export function newClientTls(config: TlsConfig): ClientTls {
  const { context } = loadTlsOptions(config, false);
  // As in Java, every certificate in a truststore is a trust anchor, even if it is not a root.
  const allowPartialTrustChain = config.trustStore !== null;
  const secureContext = createSecureContext({
    ...withTrustAnchors(context),
    allowPartialTrustChain,
  });
  const tls = { secureContext, sameSubject: new SameSubjectVerifier(context) };
  // Without host name verification, the certificate chain is still verified.
  return config.checksHostName ? tls : { ...tls, checkServerIdentity: () => undefined };
}

/** Creates client TLS options from the `ssl.*` properties of a Java client. Throws a `ConfigError`. */
export function clientTlsOf(properties: ReadonlyMap<string, string>): ClientTls {
  return newClientTls(readClientTlsConfig(new ClientProperties(properties)));
}

/** Opens a TLS connection. Writes are buffered until `secureConnect`. `tlsProblemOf` explains its errors. */
export function connectTls(host: string, port: number, tls: ClientTls): TLSSocket {
  // SNI does not allow an IP address. The certificate is still verified against the address.
  const servername = isIP(host) === 0 ? host : '';
  const socket = connect({ ...tls, host, port, servername, lookup: sharedLookup });
  socket.once('connect', () => socket.setNoDelay(true));
  socket.prependOnceListener('secure', () => reviewSameSubject(socket, tls.sameSubject));
  return socket;
}

/**
 * Replaces OpenSSL's verdict on a server certificate that has its CA's subject, before Node acts on it. Node still checks
 * the host name, and closes the connection before it sends any data. This uses a private API; without that API, the
 * certificate is refused. The public `rejectUnauthorized: false` would make every other refusal depend on our code.
 */
function reviewSameSubject(socket: TLSSocket, verifier: SameSubjectVerifier): void {
  const { _handle: handle } = socket as unknown as {
    readonly _handle?: { verifyError?: () => NodeJS.ErrnoException | null } | null;
  };
  const verifyError = handle?.verifyError?.bind(handle);
  if (!handle || verifyError?.()?.code !== LOOKS_SELF_SIGNED) return;
  // A renegotiation calls this function again, possibly for another certificate.
  handle.verifyError = () => {
    const error = verifyError();
    if (error?.code !== LOOKS_SELF_SIGNED) return error;
    const verdict = verifier.verify(socket.getPeerCertificate().raw, 'server');
    if (verdict.isTrusted) return null;
    return Object.assign(error, { message: verdict.problem ?? error.message });
  };
}

/** Returns the reason for a TLS failure, or null if the error is a network error. */
export function tlsProblemOf(error: Error): string | null {
  const { code = '', reason } = error as Error & { code?: string; reason?: string };
  // `reason` is OpenSSL's message without its source file and line number.
  if (reason !== undefined && code.startsWith('ERR_SSL_')) return reason;
  return SYSTEM_ERROR.test(code) ? null : error.message;
}

/** Matches system error codes such as ECONNREFUSED, ENOTFOUND, EAI_AGAIN and EPIPE. */
const SYSTEM_ERROR = /^E(?!RR_)[A-Z_]+$/;
