/**
 * Opens connections with TLS or SASL, configured by the properties of Java's clients: `security.protocol`,
 * `ssl.*`, `sasl.mechanism` and `sasl.jaas.config`. Without a mechanism, it uses the strongest one that
 * the broker offers and that authenticates the user.
 */
import type { Socket } from 'node:net';
import {
  type ClientTls,
  clientTlsOf,
  connectTls,
  tlsProblemOf,
} from '../platform/tls/client-tls.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import { JaasError, type LoginModule, parseJaasConfig } from '../protocol/sasl/jaas.ts';
import { OAUTHBEARER } from '../protocol/sasl/login-modules.ts';
import { fetchBearerToken } from './bearer-token.ts';
import { Connection, type Dial } from './connection.ts';
import { KafkaError } from './kafka-error.ts';
import { authenticateWithSasl, type Credentials } from './sasl-authentication.ts';

/** The mechanisms to try, strongest first. OAUTHBEARER has no password, so it must be requested explicitly. */
const MECHANISMS: readonly string[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'];
const PROTOCOLS: readonly string[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
/** The fraction of a SASL session's lifetime after which it is renewed, as in the Java client. */
const SESSION_RENEWAL_FRACTION = 0.85;
const LOOPBACK = /^(?:localhost|127\.\d+\.\d+\.\d+|::1)$/;

/** The broker rejected the credentials. */
export class LoginRefusedError extends KafkaError {}

export class SecureConnections {
  private readonly clientId: string;
  private readonly dial: Dial | null;
  /**
   * Returns the SASL credentials; null without SASL. It is called for each authentication, because a token may have
   * expired.
   */
  private readonly getCredentials: (() => Promise<Credentials>) | null;
  /** The mechanisms to try. */
  private mechanisms: readonly string[];

  /**
   * Reads the TLS and SASL settings. An invalid setting throws a `KafkaError`, whose message never contains a password.
   */
  constructor(properties: ReadonlyMap<string, string>, clientId: string) {
    this.clientId = clientId;
    const protocol = protocolOf(properties);
    const mechanism = properties.get('sasl.mechanism')?.trim();
    this.dial = protocol.endsWith('SSL')
      ? dialOf(withUserErrors(() => clientTlsOf(properties)))
      : null;
    this.mechanisms = mechanism === undefined ? MECHANISMS : [mechanism];
    const logsIn = protocol.startsWith('SASL_');
    this.getCredentials = logsIn ? readCredentials(properties, mechanism) : null;
  }

  /**
   * Opens a connection, and authenticates it if SASL is configured. `onSocket` is called for every socket that is
   * opened, as in `Connection.open`.
   */
  async open(host: string, port: number, onSocket: (socket: Socket) => void): Promise<Connection> {
    const { dial, clientId } = this;
    const open = (): Promise<Connection> => {
      return Connection.open(host, port, dial ?? undefined, clientId, onSocket);
    };
    if (this.getCredentials === null) return open();
    const credentials = await this.getCredentials();
    const mayShowPassword = dial !== null || LOOPBACK.test(host) || this.mechanisms.length === 1;
    let refusal = '';
    for (let left = this.mechanisms; left.length > 0; ) {
      const [mechanism = '', ...others] = left;
      if (mechanism === 'PLAIN' && !mayShowPassword) {
        refusal = `${refusal}; PLAIN would send the password unencrypted: set sasl.mechanism=PLAIN to allow it`;
        break;
      }
      const connection = await open();
      const result = await authenticateWithSasl(connection, mechanism, credentials);
      if (result.refusal === null) {
        this.mechanisms = [mechanism];
        connection.expireAfter(result.sessionMs * SESSION_RENEWAL_FRACTION);
        return connection;
      }
      connection.close();
      // Prefer the error of a mechanism that the broker offers to an "unsupported mechanism" error.
      if (result.mechanisms.includes(mechanism) || refusal === '') refusal = result.refusal;
      left = others.filter((other) => result.mechanisms.includes(other));
    }
    const { user } = credentials;
    throw new LoginRefusedError(`cannot authenticate with ${host}:${port} as ${user}: ${refusal}`);
  }
}

function protocolOf(properties: ReadonlyMap<string, string>): string {
  const text = properties.get('security.protocol')?.trim() ?? '';
  const protocol = text.toUpperCase() || 'PLAINTEXT';
  if (PROTOCOLS.includes(protocol)) return protocol;
  throw new KafkaError(`security.protocol: ${text} is not one of ${PROTOCOLS.join(', ')}`);
}

function dialOf(tls: ClientTls): Dial {
  return {
    connect: (host, port) => connectTls(host, port, tls),
    readyEvent: 'secureConnect',
    problemOf: (error) => tlsProblemOf(error) ?? resetProblemOf(error),
  };
}

/**
 * Describes a connection reset, or returns null for other errors. A plaintext listener resets the connection during a
 * TLS handshake.
 */
function resetProblemOf({ code }: NodeJS.ErrnoException): string | null {
  return code === 'ECONNRESET' ? 'the server closed the connection' : null;
}

function readCredentials(
  properties: ReadonlyMap<string, string>,
  mechanism: string | undefined,
): () => Promise<Credentials> {
  if (mechanism !== undefined && ![...MECHANISMS, OAUTHBEARER].includes(mechanism)) {
    const known = [...MECHANISMS, OAUTHBEARER].join(', ');
    throw new KafkaError(`sasl.mechanism: ${mechanism} is not one of ${known}`);
  }
  const { options } = readLoginModule(properties);
  if (mechanism === OAUTHBEARER) {
    return async () => {
      const password = await fetchBearerToken(properties, options);
      return { user: 'the principal of the OAuth token', password, isToken: false };
    };
  }
  const user = options.get('username') ?? '';
  const password = options.get('password') ?? '';
  if (user === '' || password === '') {
    throw new KafkaError('sasl.jaas.config: the options username and password are required');
  }
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  return async () => ({ user, password, isToken });
}

function readLoginModule(properties: ReadonlyMap<string, string>): LoginModule {
  const text = properties.get('sasl.jaas.config');
  if (text === undefined)
    throw new KafkaError('sasl.jaas.config is not set: SASL requires credentials');
  try {
    return parseJaasConfig(text);
  } catch (error) {
    if (error instanceof JaasError) throw new KafkaError(`sasl.jaas.config: ${error.message}`);
    throw error;
  }
}

function withUserErrors<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) throw new KafkaError(error.message);
    throw error;
  }
}
