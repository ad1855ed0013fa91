/** The HTTP server of the schema registry, the REST proxy or Connect, standalone or in a broker's process. */
import { UserError } from '../base/user-error.ts';
import { listenError } from '../platform/start-errors.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import type { CorsSettings } from './cors.ts';
import type { ServerCertificate } from './fastify.ts';
import {
  type HttpApp,
  type LazyServer,
  type LazyServerOptions,
  listenLazily,
} from './lazy-server.ts';

export type ApiSettings = {
  /** The address that the server listens on. */
  readonly host: string;
  /** The host name by which clients and other instances reach this one. Default: `host`. */
  readonly advertisedHost?: string | undefined;
  /** The certificate for HTTPS. Default: plain HTTP. */
  readonly certificate?: ServerCertificate | null | undefined;
  /** Default: cross-origin requests are not allowed. */
  readonly cors?: CorsSettings | undefined;
  /** The CA to trust, in PEM format, when a request is forwarded to another instance. */
  readonly ca?: string | undefined;
};

/** `port` is 0 for any free port. */
export type ServerSettings = ApiSettings & { readonly port: number };

/**
 * Starts listening (see `listenLazily`). `title` is the service's name in messages, such as `REST proxy`.
 * @throws UserError If the address cannot be bound.
 */
export function listenAsService(
  title: string,
  { host, port, certificate }: Pick<ServerSettings, 'host' | 'port' | 'certificate'>,
  options: LazyServerOptions,
  load: () => Promise<HttpApp>,
): Promise<LazyServer> {
  const describeFailure = (message: string): object => errorBody(500, message);
  return listenLazily(host, port, load, { certificate, describeFailure, ...options }).catch(
    (error) => {
      const failed = options.otherHosts?.includes(error.address) ? error.address : host;
      const described = listenError(title, hostAndPortText(failed, port), error);
      throw described === error ? error : new UserError((described as Error).message);
    },
  );
}

/** Returns the body of an error response, in the format that Connect and Confluent's services share. */
export function errorBody(errorCode: number, message: string): object {
  return { error_code: errorCode, message };
}
