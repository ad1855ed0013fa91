/** Sends requests to a JSON API with Basic authentication, and turns failures into errors that name the service. */
import { percentDecoded } from '../base/text/percent-encoding.ts';
import { UserError } from '../base/user-error.ts';
import { basicAuthorization, type Credentials } from './basic-authentication.ts';
import { type BufferedResponse, sendHttpRequest } from './http-request.ts';

export type ServiceClientOptions = {
  /** The service's URL, `http://host:port`. It may include credentials and a context path. */
  readonly url: string;
  /** The credentials for Basic authentication. Default: those in `url`. */
  readonly login?: Credentials | null | undefined;
  /**
   * The text that is appended to the error message if the service requires authentication and no credentials were
   * given. It tells the user how to pass them.
   */
  readonly loginHint: string;
  /** The CA to trust, in PEM format. Default: Node's root certificates. */
  readonly ca?: string | undefined;
  /** The timeout for each response from the service. Default: 60 s. */
  readonly timeoutMs?: number | undefined;
  /** The client id by which Odradek's schema registry tells a test helper, the console or a command from an application. */
  readonly userAgent?: string | undefined;
};

/** `name` is what messages call the service, such as `schema registry`. */
type Service = { readonly name: string; readonly mediaType: string };

/** `json` is `text` parsed, or null if the status is one that has no body. */
export type ServiceResponse = {
  readonly status: number;
  readonly text: string;
  readonly json: unknown;
};

/** Matches Node's codes for a certificate that fails verification. */
const CERTIFICATE_ERROR = /CERT|^UNABLE_TO_VERIFY/;
/** A URL drops these segments even if they are percent-encoded, so the request would go to another resource. */
const DOT_SEGMENT = /^[^?]*\/(\.\.?)(?:[/?]|$)/;

/** The service did not respond. A later request may succeed. */
export class ServiceUnreachableError extends UserError {}

/** The service rejected the credentials, or its response is not JSON, like the error page of a proxy. */
export class UnusableResponseError extends UserError {
  readonly httpStatus: number;

  constructor(message: string, httpStatus: number) {
    super(message);
    this.httpStatus = httpStatus;
  }
}

export class ServiceClient {
  readonly origin: string;
  private readonly service: Service;
  private readonly options: ServiceClientOptions;
  readonly base: string;
  private readonly authorization: string | null;

  /** @throws UserError If the URL is invalid. */
  constructor(service: Service, options: ServiceClientOptions) {
    const address = parseServiceUrl(service.name, options.url);
    this.origin = address.origin;
    this.service = service;
    this.options = options;
    this.base = address.base;
    this.authorization = authorizationOf(options.login ?? address.login);
  }

  /** @throws UserError If the path is invalid, or the service is unreachable, rejects the credentials or does not return JSON. */
  async send(method: string, path: string, body: string | null): Promise<ServiceResponse> {
    const dots = DOT_SEGMENT.exec(path)?.[1];
    if (dots !== undefined) throw new UserError(`invalid name "${dots}": a URL cannot contain it`);
    const { origin, authorization } = this;
    const { name, mediaType } = this.service;
    const { ca, timeoutMs, loginHint, userAgent } = this.options;
    const headers = {
      accept: mediaType,
      ...(userAgent && { 'user-agent': userAgent }),
      ...(body !== null && { 'content-type': mediaType }),
      ...(authorization !== null && { authorization }),
    };
    const question = { method, headers, body: body === null ? null : Buffer.from(body), ca };
    const answer = await sendHttpRequest(new URL(this.base + path), question, timeoutMs).catch(
      (error: Error) => {
        throw connectionError(name, origin, error);
      },
    );
    const { status } = answer;
    if (status === 401) {
      throw new UnusableResponseError(
        authorization === null
          ? `the ${name} at ${origin} requires authentication: ${loginHint}`
          : `the ${name} at ${origin} rejected the user name or password`,
        status,
      );
    }
    const text = answer.body.toString();
    const isEmpty = text === '' && (status === 202 || status === 204);
    return { status, text, json: isEmpty ? null : parseResponse(name, origin, status, text) };
  }
}

/** Sends one request to a service. Unlike `ServiceClient`, it leaves every failure to the caller. */
export function sendJsonRequest(
  { url, login, ca, timeoutMs, userAgent }: Omit<ServiceClientOptions, 'loginHint'>,
  method: string,
  path: string,
  json?: object,
): Promise<BufferedResponse> {
  const authorization = login && authorizationOf(login);
  const headers = {
    ...(json !== undefined && { 'content-type': 'application/json' }),
    ...(authorization && { authorization }),
    ...(userAgent && { 'user-agent': userAgent }),
  };
  const body = json === undefined ? null : Buffer.from(JSON.stringify(json));
  return sendHttpRequest(new URL(url + path), { method, headers, body, ca }, timeoutMs);
}

type Address = { readonly origin: string; readonly base: string; readonly login: Credentials };

/** @throws UserError If the URL is invalid. */
export function parseServiceUrl(service: string, text: string): Address {
  try {
    const { protocol, origin, pathname, username, password } = new URL(text);
    if (/^https?:$/.test(protocol)) {
      const login = { name: percentDecoded(username), password: percentDecoded(password) };
      return { origin, base: origin + pathname.replace(/\/+$/, ''), login };
    }
  } catch {
    // An unparsable URL gets the same error as a wrong scheme, below.
  }
  throw new UserError(`invalid ${service} URL "${text}": expected http://host:port`);
}

/** Returns the `Authorization` header for Basic authentication, or null for empty credentials. */
export function authorizationOf({ name, password }: Credentials): string | null {
  if (name === '' && password === '') return null;
  return basicAuthorization({ name, password });
}

function parseResponse(service: string, origin: string, status: number, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new UnusableResponseError(
      `${origin} is not a ${service}: it returned ${text.slice(0, 100)}`,
      status,
    );
  }
}

function connectionError(
  service: string,
  origin: string,
  { message, code }: Error & { readonly code?: string },
): UserError {
  const subject = `the ${service} at ${origin}`;
  if (CERTIFICATE_ERROR.test(code ?? '')) {
    return new UserError(`the TLS certificate of ${subject} is not trusted: ${message}`);
  }
  // Fall back to the error code: Node's error has an empty message if every address of the host name fails.
  const reason = message === '' ? (code ?? 'no connection') : message;
  const hint = code === 'ECONNRESET' && origin.startsWith('http:') ? '; it may require https' : '';
  return new ServiceUnreachableError(`no response from ${subject} (${reason})${hint}`);
}
