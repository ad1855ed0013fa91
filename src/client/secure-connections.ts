/**
 * Opens connections with TLS or SASL, configured by the properties of Java's clients: `security.protocol`,
 * `ssl.*`, `sasl.mechanism` and `sasl.jaas.config`. Without a mechanism, it uses GSSAPI for Kerberos' login module, and
 * otherwise the strongest one that the broker offers and that authenticates the user.
 */
import type { Socket } from 'node:net';
import { UserError } from '../base/user-error.ts';
import { readJaasFile } from '../platform/config/java-options.ts';
import {
  type ClientTls,
  clientTlsOf,
  connectTls,
  tlsProblemOf,
} from '../platform/tls/client-tls.ts';
import { ClientProperties } from '../protocol/config/client-properties.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import { JaasError, type LoginModule, parseJaasConfig } from '../protocol/sasl/jaas.ts';
import { GSSAPI, KERBEROS_MODULE, OAUTHBEARER } from '../protocol/sasl/login-modules.ts';
import type { SaslCredentials } from '../protocol/sasl/sasl-client-authenticator.ts';
import { readKerberosConfig } from '../protocol/sasl/sasl-work.ts';
import { Connection, type Dial } from './connection.ts';
import { KafkaError, LoginRefusedError, PropertyError, propertyError } from './kafka-error.ts';
import { BearerLogin, reportUnusedLoginSettings } from './oauthbearer/bearer-login.ts';
import { authenticateWithSasl } from './sasl-authentication.ts';

/** The mechanisms to try, strongest first. OAUTHBEARER and GSSAPI have no password, so they are not among them. */
const MECHANISMS: readonly string[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'];
const PROTOCOLS: readonly string[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
/** The fraction of a SASL session's lifetime after which it is renewed, as in the Java client. */
const SESSION_RENEWAL_FRACTION = 0.85;
const LOOPBACK = /^(?:localhost|127\.\d+\.\d+\.\d+|::1)$/;

const CLIENT_CONTEXT = 'KafkaClient';

type Login = {
  readonly mechanisms: readonly string[];
  /** Who authenticates, for error messages. */
  readonly user: string;
  /** It is called for each authentication, because a token may have expired. */
  readonly credentialsFor: (mechanism: string) => Promise<SaslCredentials>;
  readonly bearer?: BearerLogin;
};

export class SecureConnections {
  private readonly clientId: string;
  private readonly dial: Dial | null;
  /** Null without SASL. */
  private readonly login: Login | null;
  /** The mechanisms to try. */
  private mechanisms: readonly string[];

  /**
   * Reads the TLS and SASL settings. An invalid setting throws a `KafkaError`, whose message never contains a password.
   */
  constructor(properties: ReadonlyMap<string, string>, clientId: string) {
    this.clientId = clientId;
    const protocol = protocolOf(properties);
    this.dial = protocol.endsWith('SSL')
      ? dialOf(withUserErrors(() => clientTlsOf(properties)))
      : null;
    this.login = protocol.startsWith('SASL_') ? withUserErrors(() => readLogin(properties)) : null;
    this.mechanisms = this.login?.mechanisms ?? [];
    if (this.login !== null && this.login.bearer === undefined)
      reportUnusedLoginSettings(properties);
  }

  /** Ends the wait for a token. The caller closes the connections. */
  close(): void {
    this.login?.bearer?.close();
  }

  /**
   * Opens a connection, and authenticates it if SASL is configured. `onSocket` is called for every socket that is
   * opened, as in `Connection.open`.
   */
  async open(host: string, port: number, onSocket: (socket: Socket) => void): Promise<Connection> {
    const bearer = this.login?.bearer;
    const cachedToken = bearer?.cachedToken ?? null;
    try {
      return await this.openOnce(host, port, onSocket);
    } catch (error) {
      if (!(error instanceof LoginRefusedError) || cachedToken === null) throw error;
      // A new token may be accepted, for example after the issuer has replaced its key.
      bearer!.discard(cachedToken);
      return this.openOnce(host, port, onSocket);
    }
  }

  private async openOnce(
    host: string,
    port: number,
    onSocket: (socket: Socket) => void,
  ): Promise<Connection> {
    const { dial, clientId } = this;
    const open = (): Promise<Connection> => {
      return Connection.open(host, port, dial ?? undefined, clientId, onSocket);
    };
    if (this.login === null) return open();
    const { user, credentialsFor } = this.login;
    const mayShowPassword = dial !== null || LOOPBACK.test(host) || this.mechanisms.length === 1;
    let refusal = '';
    for (let left = this.mechanisms; left.length > 0; ) {
      const [mechanism = '', ...others] = left;
      if (mechanism === 'PLAIN' && !mayShowPassword) {
        refusal = `${refusal}; PLAIN would send the password unencrypted: set sasl.mechanism=PLAIN to allow it`;
        break;
      }
      const credentials = await credentialsFor(mechanism);
      const connection = await open();
      const result = await authenticateWithSasl(connection, host, credentials).catch((error) => {
        connection.close();
        throw error;
      });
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
    throw new LoginRefusedError(`cannot authenticate with ${host}:${port} as ${user}: ${refusal}`);
  }
}

function protocolOf(properties: ReadonlyMap<string, string>): string {
  const text = properties.get('security.protocol')?.trim() ?? '';
  const protocol = text.toUpperCase() || 'PLAINTEXT';
  if (PROTOCOLS.includes(protocol)) return protocol;
  throw propertyError('security.protocol', `${text} is not one of ${PROTOCOLS.join(', ')}`);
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

function readLogin(properties: ReadonlyMap<string, string>): Login {
  const chosen = properties.get('sasl.mechanism')?.trim();
  const known = [...MECHANISMS, OAUTHBEARER, GSSAPI];
  if (chosen !== undefined && !known.includes(chosen)) {
    throw propertyError('sasl.mechanism', `${chosen} is not one of ${known.join(', ')}`);
  }
  const { name, options } = readLoginModule(properties, chosen);
  if (chosen === GSSAPI || (chosen === undefined && name === KERBEROS_MODULE)) {
    if (name !== KERBEROS_MODULE) {
      throw propertyError('sasl.jaas.config', `GSSAPI requires ${KERBEROS_MODULE}`);
    }
    const kerberos = readKerberosConfig(new ClientProperties(properties), options);
    const user = options.get('principal') ?? 'the principal of the credential cache';
    return {
      mechanisms: [GSSAPI],
      user,
      credentialsFor: async () => ({ mechanism: GSSAPI, kerberos }),
    };
  }
  if (chosen === OAUTHBEARER) {
    const bearer = new BearerLogin(properties, options);
    const user = 'the principal of the OAuth token';
    return { mechanisms: [chosen], user, credentialsFor: () => bearer.credentials(), bearer };
  }
  const [username, password] = [options.get('username'), options.get('password')];
  if (!username || !password) {
    throw propertyError('sasl.jaas.config', 'the options username and password are required');
  }
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  return {
    mechanisms: chosen === undefined ? MECHANISMS : [chosen],
    user: username,
    credentialsFor: async (mechanism) => ({ mechanism, username, password, isToken }),
  };
}

/** Returns the module of `sasl.jaas.config`. If that is not set, the JAAS file of `KAFKA_OPTS` supplies it. */
function readLoginModule(
  properties: ReadonlyMap<string, string>,
  mechanism: string | undefined,
): LoginModule {
  const text = properties.get('sasl.jaas.config');
  if (!text) {
    const file = text === undefined ? readJaasFile(process.env['KAFKA_OPTS']) : null;
    const modules = file?.get(CLIENT_CONTEXT) ?? [];
    const fits = ({ name }: LoginModule): boolean =>
      (name === KERBEROS_MODULE) === (mechanism === GSSAPI);
    const module = modules.find(fits) ?? modules[0];
    if (module !== undefined) return module;
    throw new KafkaError('sasl.jaas.config is not set: SASL requires credentials');
  }
  try {
    return parseJaasConfig(text);
  } catch (error) {
    if (error instanceof JaasError) throw propertyError('sasl.jaas.config', error.message);
    throw error;
  }
}

function withUserErrors<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof KafkaError) throw error;
    if (error instanceof ConfigError) throw new PropertyError(error.key, error.message);
    if (error instanceof UserError) throw new KafkaError(error.message);
    throw error;
  }
}
