/**
 * Runs the TLS handshakes of one listener, turning accepted sockets into TLS sockets. A slow handshake times out. If
 * too many are in progress the oldest is aborted, so that unfinished handshakes cannot lock out other clients.
 *
 * A `tls.Server` that does not listen does the work. Its TLS sockets are matched to the accepted sockets by their
 * addresses.
 */
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { setImmediate } from '../../../platform/real-time.ts';
import { subjectOf } from '../../../platform/tls/distinguished-name.ts';
import { LOOKS_SELF_SIGNED, SameSubjectVerifier } from '../../../platform/tls/same-subject.ts';
import { type TlsOptions, withTrustAnchors } from '../../../platform/tls/tls-options.ts';
import type { ClientAuth } from '../../../protocol/config/tls-config.ts';

/** Handshake timeout. A responsive client needs only milliseconds. */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Maximum number of concurrent handshakes. Each takes about 50 KB. */
const HANDSHAKES_MAX = 1000;
/** OpenSSL's errors for bytes that are no TLS record. */
const NOT_TLS: ReadonlySet<string | undefined> = new Set([
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_PACKET_LENGTH_TOO_LONG',
  'ERR_SSL_HTTP_REQUEST',
]);

export type CompletedHandshake = {
  readonly socket: TLSSocket;
  /** Subject of the client's certificate in Java's format, or null if the client presented none. */
  readonly subject: string | null;
};

type Waiting = {
  readonly socket: Socket;
  readonly onDone: (handshaken: CompletedHandshake) => void;
  /** Called when the handshake fails, just before the socket closes. */
  readonly onFailed: (reason: string, isOtherProtocol?: boolean) => void;
};

export class Handshakes {
  private readonly server: Server;
  readonly clientAuth: ClientAuth;
  private readonly waiting: Map<string, Waiting> = new Map();
  private sameSubject: SameSubjectVerifier;

  constructor(
    { context }: TlsOptions,
    clientAuth: ClientAuth,
    timeoutMs: number = HANDSHAKE_TIMEOUT_MS,
  ) {
    this.clientAuth = clientAuth;
    this.sameSubject = new SameSubjectVerifier(context);
    this.server = createServer({
      ...withTrustAnchors(context),
      requestCert: clientAuth !== 'none',
      // With `ssl.client.auth=required`, let Node reject a client without a certificate, so that it gets a TLS alert.
      rejectUnauthorized: clientAuth === 'required',
      handshakeTimeout: timeoutMs,
      noDelay: true,
    });
    forwardPartialTrust(this.server, context);
    // Stop Node from silently closing a connection whose client certificate is untrusted, so that an alert can be sent.
    // `keylog` is the only event that exposes the TLS socket before Node closes it.
    if (clientAuth === 'required') this.server.on('keylog', (_line, socket) => keepOpen(socket));
    this.server.on('secureConnection', (socket) => this.finish(socket));
    this.server.on('tlsClientError', (error, socket) => this.fail(socket, error));
  }

  /** Uses new certificates for future handshakes. Existing connections are not affected. */
  renew({ context }: TlsOptions): void {
    this.server.setSecureContext(withTrustAnchors(context));
    forwardPartialTrust(this.server, context);
    this.sameSubject = new SameSubjectVerifier(context);
  }

  get count(): number {
    return this.waiting.size;
  }

  begin(
    socket: Socket,
    onDone: (handshaken: CompletedHandshake) => void,
    onFailed: Waiting['onFailed'],
  ): void {
    const key = keyOf(socket);
    this.waiting.set(key, { socket, onDone, onFailed });
    socket.once('close', () => {
      if (this.waiting.get(key)?.socket !== socket) return;
      this.waiting.delete(key);
      onFailed(`TLS handshake: ${this.reasonOfClose}`);
    });
    if (this.waiting.size > HANDSHAKES_MAX) {
      const [oldest] = this.waiting.values();
      this.take(oldest!.socket)?.onFailed(
        `more than ${HANDSHAKES_MAX} TLS handshakes are in progress`,
      );
      oldest!.socket.destroy();
    }
    this.server.emit('connection', socket);
  }

  /**
   * The likely reason for a close during the handshake. Node closes a connection with an untrusted certificate without
   * an error.
   */
  private get reasonOfClose(): string {
    const isChecked = this.clientAuth === 'required';
    return isChecked
      ? 'the client closed the connection, or its certificate is not trusted'
      : 'the client closed the connection';
  }

  private take(socket: Socket): Waiting | undefined {
    const key = keyOf(socket);
    const waiting = this.waiting.get(key);
    this.waiting.delete(key);
    return waiting;
  }

  private finish(socket: TLSSocket): void {
    const waiting = this.take(socket);
    if (waiting === undefined) {
      socket.destroy();
      return;
    }
    const raw = this.clientAuth === 'none' ? undefined : socket.getPeerCertificate().raw;
    const mustBeTrusted = raw !== undefined || this.clientAuth === 'required';
    const problem = mustBeTrusted ? this.trustProblemOf(socket, raw) : null;
    if (problem !== null) {
      waiting.onFailed(`TLS handshake: ${problem}`);
      closeWithAlert(socket);
      return;
    }
    waiting.onDone({ socket, subject: raw === undefined ? null : subjectOf(raw) });
  }

  /** Returns why the client's certificate is not trusted, or null if it is. */
  private trustProblemOf(socket: TLSSocket, certificate: Buffer | undefined): string | null {
    if (socket.authorized) return null;
    const code = String(socket.authorizationError);
    if (code !== LOOKS_SELF_SIGNED || certificate === undefined) return code;
    const verdict = this.sameSubject.verify(certificate, 'client');
    return verdict.isTrusted ? null : (verdict.problem ?? code);
  }

  private fail(socket: TLSSocket, error: NodeJS.ErrnoException): void {
    this.take(socket)?.onFailed(`TLS handshake: ${reasonOf(error)}`, NOT_TLS.has(error.code));
    socket.destroy();
  }
}

/**
 * Enables `allowPartialTrustChain` on a `tls.Server` through a private API, because the server drops that option.
 * Without that API, the listener trusts only chains that end in a self-signed certificate of its trust store.
 */
function forwardPartialTrust(
  server: Server,
  { allowPartialTrustChain }: TlsOptions['context'],
): void {
  const { _sharedCreds: shared } = server as {
    readonly _sharedCreds?: {
      readonly context?: { readonly setAllowPartialTrustChain?: () => void };
    };
  };
  if (allowPartialTrustChain === true) shared?.context?.setAllowPartialTrustChain?.();
}

/**
 * Stops Node from closing a socket whose client certificate OpenSSL does not trust, so that `finish` can judge it and send
 * an alert. It uses a private API; without that API, the client sees a plain disconnect.
 */
function keepOpen(socket: TLSSocket): void {
  if ('_rejectUnauthorized' in socket) socket._rejectUnauthorized = false;
}

/** A TLS record with the invalid content type 99. */
const NO_RECORD = Buffer.from([99, 3, 3, 0, 1, 0]);

/**
 * Closes a connection with a TLS alert. Clients treat a plain disconnect as a broker outage and retry forever, but give
 * up after an alert. Node has no API to send one, so this feeds OpenSSL an invalid record through a private API.
 */
function closeWithAlert(socket: TLSSocket): void {
  const { _handle: handle } = socket as unknown as {
    readonly _handle: { readonly receive?: (bytes: Buffer) => void } | null;
  };
  socket.on('error', () => {});
  // Wait until the last handshake message has been written.
  setImmediate(() => {
    if (!socket.destroyed) handle?.receive?.(NO_RECORD);
    socket.destroy();
  });
}

function keyOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}

/** Returns OpenSSL's message without its source file and line number. */
function reasonOf(error: Error): string {
  const { reason, code } = error as Error & { reason?: string; code?: string };
  if (reason !== undefined) return reason;
  return code === 'ECONNRESET' ? 'the client closed the connection' : error.message;
}
