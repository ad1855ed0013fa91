/**
 * A client's OAUTHBEARER login, configured as in Java. The token comes from an issuer's endpoint, from a file, or else is
 * an unsigned one. As with Java's `LoginManager`, the open clients with the same settings share an issuer's token.
 */
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../base/error-message.ts';
import { OAUTHBEARER } from '../../protocol/sasl/login-modules.ts';
import type { BearerCredentials } from '../../protocol/sasl/sasl-client-authenticator.ts';
import { propertyError, UnavailableError } from '../kafka-error.ts';
import { fromFile } from './assertion.ts';
import { LOGIN_PROPERTY, LoginSettings } from './login-settings.ts';
import { readRefreshRules, TokenCache } from './token-cache.ts';
import { TokenEndpoint, URL_KEY } from './token-endpoint.ts';
import { readTokenRequest } from './token-request.ts';
import { readUnsignedToken } from './unsigned-token.ts';

type Properties = ReadonlyMap<string, string>;

const HANDLER_KEY = 'sasl.login.callback.handler.class';
const RETRIEVER_KEY = 'sasl.oauthbearer.jwt.retriever.class';
const UNSECURED_HANDLER = 'OAuthBearerUnsecuredLoginCallbackHandler';

const sharedBySettings = new Map<string, { readonly cache: TokenCache; clientCount: number }>();
/** A program has many clients with the same settings, and should warn about each setting once. */
const reported = new Set<string>();

export class BearerLogin {
  private readonly extensions: Properties;
  /** A token from a file or from the options is cheap, so each connection gets a current one. */
  private readonly source: TokenCache | (() => string);
  private readonly settingsKey: string;
  /** The functions that end the calls of `credentials` that wait for the issuer. Null after `close`. */
  private waiting: Set<(error: Error) => void> | null = new Set();

  /** `options` are the JAAS options of the login module. Throws a `UserError` or a `ConfigError`. */
  constructor(properties: Properties, options: Properties) {
    const settings = new LoginSettings(properties, options);
    settings.className('sasl.login.class', 'OAuthBearerRefreshingLogin');
    settings.className(
      'sasl.client.callback.handler.class',
      'OAuthBearerSaslClientCallbackHandler',
    );
    this.extensions = readExtensions(settings);
    const [source, unusedBecause] = readSource(settings);
    reportOnce(settings.unusedWarnings(unusedBecause));
    const own = [...properties].filter(([key]) => LOGIN_PROPERTY.test(key));
    this.settingsKey = JSON.stringify([own.sort(), [...options].sort()]);
    if (source instanceof TokenCache) {
      const shared = sharedBySettings.get(this.settingsKey) ?? { cache: source, clientCount: 0 };
      shared.clientCount++;
      sharedBySettings.set(this.settingsKey, shared);
      this.source = shared.cache;
    } else {
      this.source = source;
    }
  }

  /** The issuer's token from an earlier request, if it has not expired. */
  get cachedToken(): string | null {
    return this.source instanceof TokenCache ? this.source.current : null;
  }

  /** Throws a `KafkaError`. */
  async credentials(): Promise<BearerCredentials> {
    const { source, extensions } = this;
    const token = source instanceof TokenCache ? await this.untilToken(source) : source();
    return { mechanism: OAUTHBEARER, token, extensions };
  }

  discard(token: string): void {
    if (this.source instanceof TokenCache) this.source.discard(token);
  }

  close(): void {
    if (this.waiting === null) return;
    for (const fail of this.waiting) fail(closedError());
    this.waiting = null;
    const shared = sharedBySettings.get(this.settingsKey);
    if (shared === undefined || --shared.clientCount > 0) return;
    sharedBySettings.delete(this.settingsKey);
    shared.cache.close();
  }

  private untilToken(cache: TokenCache): Promise<string> {
    const { waiting } = this;
    if (waiting === null) throw closedError();
    return new Promise((resolve, reject) => {
      waiting.add(reject);
      void cache
        .get()
        .then(resolve, reject)
        .finally(() => waiting.delete(reject));
    });
  }
}

/** Warns about the OAUTHBEARER settings of a client that authenticates in another way. */
export function reportUnusedLoginSettings(properties: Properties): void {
  const settings = new LoginSettings(properties, new Map());
  reportOnce(settings.unusedWarnings(`sasl.mechanism is not ${OAUTHBEARER}`));
}

/** Returns the source of tokens, and the reason why the settings that it has not read do not apply. */
function readSource(settings: LoginSettings): [TokenCache | (() => string), string] {
  if (settings.className(HANDLER_KEY, UNSECURED_HANDLER) !== null || !settings.has(URL_KEY))
    return [readUnsignedToken(settings), 'the client builds an unsigned token'];
  settings.className(HANDLER_KEY, 'OAuthBearerLoginCallbackHandler');
  const text = settings.optional(URL_KEY)!;
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^(?:https?|file):$/.test(url.protocol))
    throw propertyError(URL_KEY, `${text} is not an https, http or file URL`);
  const isFile = url.protocol === 'file:';
  const retriever = settings.className(
    RETRIEVER_KEY,
    ...['DefaultJwtRetriever', 'FileJwtRetriever'],
    ...['ClientCredentialsJwtRetriever', 'JwtBearerJwtRetriever'],
  );
  const isChosen = retriever !== null && retriever !== 'DefaultJwtRetriever';
  if (isChosen && isFile !== (retriever === 'FileJwtRetriever'))
    throw propertyError(RETRIEVER_KEY, `${retriever} cannot use ${url.protocol} URLs`);
  if (isFile) {
    const path = pathOf(url);
    const read = (): string => fromFile(URL_KEY, path, (token) => token.trim());
    return [read, 'the client reads the token from a file for each connection'];
  }
  const newRequest = readTokenRequest(settings, retriever === 'JwtBearerJwtRetriever');
  const endpoint = new TokenEndpoint(url, newRequest, settings);
  const cache = new TokenCache((it) => endpoint.fetchToken(it), readRefreshRules(settings), warn);
  return [cache, 'with the other settings, the token request does not use it'];
}

function pathOf(url: URL): string {
  try {
    return fileURLToPath(url);
  } catch (error) {
    throw propertyError(URL_KEY, messageOf(error));
  }
}

/** Reads the SASL extensions (KIP-342). Each of Java's two callback handlers has its own prefix for them. */
function readExtensions(settings: LoginSettings): Properties {
  const extensions = new Map(
    ['extension_', 'unsecuredLoginExtension_'].flatMap((it) => settings.optionsWithPrefix(it)),
  );
  for (const [name, value] of extensions) {
    if (name !== 'auth' && /^[A-Za-z]+$/.test(name) && /^[ -~\t\r\n]+$/.test(value)) continue;
    throw propertyError(
      'sasl.jaas.config',
      `invalid extension ${name}: expected a name of letters other than auth, and a value of ASCII text`,
    );
  }
  return extensions;
}

function closedError(): Error {
  return new UnavailableError('the client is closed');
}

function reportOnce(warnings: readonly string[]): void {
  for (const warning of warnings) {
    if (!reported.has(warning)) warn(warning);
    reported.add(warning);
  }
}

function warn(message: string): void {
  process.emitWarning(message, 'OdradekWarning');
}
