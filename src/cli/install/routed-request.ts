/**
 * Sends a GET request directly or through an HTTP proxy. Node's `fetch` takes neither a proxy nor a CA without the
 * package undici, which is too large to bundle for one command.
 */
import { once } from 'node:events';
import { type IncomingMessage, request as plainRequest } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import { isIP, type Socket } from 'node:net';
import { messageOf } from '../../base/error-message.ts';
import { authorizationOf, parseServiceUrl } from '../../http/service-client.ts';

export type Route = {
  readonly proxy: URL | null;
  /** The CAs to trust, in PEM format. Default: Node's root certificates. */
  readonly ca: string | undefined;
  readonly verifiesCertificates: boolean;
};

type Options = RequestOptions & { readonly socket?: Socket };

/** Resolves when the response's headers have arrived. */
export async function routedGet(
  url: URL,
  headers: Readonly<Record<string, string>>,
  { proxy, ca, verifiesCertificates }: Route,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const shared = { agent: false, signal, ca, rejectUnauthorized: verifiesCertificates };
  if (proxy === null) return (await exchange(url, { ...shared, headers }))[0];
  if (url.protocol === 'http:') {
    const options = { ...shared, path: url.href, headers: { ...headers, host: url.host } };
    return (await askProxy(proxy, options))[0];
  }
  const path = `${url.hostname}:${url.port || 443}`;
  const connect = { ...shared, method: 'CONNECT', path, headers: { host: path } };
  const [{ statusCode, statusMessage }, socket] = await askProxy(proxy, connect);
  if (statusCode !== 200) {
    socket.destroy();
    throw new Error(`the proxy ${proxy.origin} returned HTTP ${statusCode} ${statusMessage}`);
  }
  return (await exchange(url, { ...shared, headers, socket }))[0];
}

async function askProxy(proxy: URL, options: Options): Promise<[IncomingMessage, Socket]> {
  const login = authorizationOf(parseServiceUrl('proxy', proxy.href).login);
  const headers = { ...options.headers, ...(login !== null && { 'proxy-authorization': login }) };
  // Node would take the name to verify from the Host header, which names the target.
  const servername = isIP(proxy.hostname.replace(/^\[|\]$/g, '')) === 0 ? proxy.hostname : '';
  try {
    return await exchange(new URL(proxy.origin), { ...options, headers, servername });
  } catch (error) {
    const reason = messageOf(error) || (error as NodeJS.ErrnoException).code;
    throw new Error(`no response from the proxy ${proxy.origin} (${reason})`);
  }
}

/** Returns the response, and for CONNECT also the tunnel. */
function exchange(url: URL, options: Options): Promise<[IncomingMessage, Socket]> {
  const request = (url.protocol === 'https:' ? secureRequest : plainRequest)(url, options).end();
  // A later error also ends the response, whose reader reports it.
  request.on('error', () => {});
  const event = options.method === 'CONNECT' ? 'connect' : 'response';
  return once(request, event) as Promise<[IncomingMessage, Socket]>;
}
