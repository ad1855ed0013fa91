/** The requests that the sink needs. Elasticsearch 7 and later and OpenSearch answer them alike. */

import { Agent } from 'node:https';
import type { BufferedResponse } from '../../../http/http-request.ts';
import { type ClientTls, clientTlsOf } from '../../../platform/tls/client-tls.ts';
import { withPrefix } from '../../data/config.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import { describeResponse, jsonOf, sendRequest, userInfoOf } from '../http-request.ts';
import { type ElasticsearchConfig, TLS_PREFIX } from './elasticsearch-settings.ts';

export type BulkResult = {
  readonly status: number;
  readonly error?: { readonly type: string; readonly reason: string };
};

const SERVER = 'Elasticsearch';
const IDLE_MS = 5000;

/** Returns the options of the `elastic.https.ssl.*` settings, or null if there are none. Throws if they are invalid. */
export function tlsOf({
  originals,
  'connection.url': urls,
}: ElasticsearchConfig): ClientTls | null {
  if (!urls.some((url) => url.startsWith('https:'))) return null;
  // Only for the host name check does an empty value mean something other than the default.
  const given = Object.entries(withPrefix(originals, TLS_PREFIX)).filter(
    (entry): entry is [string, string] =>
      Boolean(entry[1]) || (entry[1] === '' && entry[0].includes('endpoint')),
  );
  return given.length === 0 ? null : clientTlsOf(new Map(given));
}

export class ElasticsearchClient {
  readonly #config: ElasticsearchConfig;
  readonly #signal: AbortSignal;
  readonly #agent: Agent | undefined;
  #failureCount = 0;

  constructor(config: ElasticsearchConfig, signal: AbortSignal) {
    this.#config = config;
    this.#signal = signal;
    const tls = tlsOf(config);
    this.#agent =
      tls === null ? undefined : new Agent({ keepAlive: true, timeout: IDLE_MS, ...tls });
  }

  close(): void {
    this.#agent?.destroy();
  }

  /** Returns whether an index, data stream or alias exists. */
  async exists(name: string): Promise<boolean> {
    const answer = await this.#send('HEAD', `/${encodeURIComponent(name)}`);
    if (answer.status !== 404) expectSuccess(answer);
    return answer.status !== 404;
  }

  /** Creates an index unless it exists, and gives it the mapping unless it has one, for example from a template. */
  async prepareIndex(index: string, mappingOf: () => object): Promise<void> {
    const path = `/${encodeURIComponent(index)}`;
    let found = await this.#send('GET', `${path}/_mapping`);
    if (found.status === 404) {
      const created = await this.#send('PUT', path, '{}');
      if (!created.body.includes('resource_already_exists_exception')) expectSuccess(created);
      found = await this.#send('GET', `${path}/_mapping`);
    }
    const indexes = Object.values(
      jsonOf<Record<string, { mappings?: object }>>(SERVER, expectSuccess(found)),
    );
    if (indexes.some(({ mappings = {} }) => Object.keys(mappings).length > 0)) return;
    expectSuccess(await this.#send('PUT', `${path}/_mapping`, JSON.stringify(mappingOf())));
  }

  /** Returns the result of each action, in order, or null if the request exceeds the server's size limit. */
  async bulk(lines: string, count: number): Promise<readonly BulkResult[] | null> {
    const answer = await this.#send(
      'POST',
      '/_bulk?filter_path=items.*.status,items.*.error',
      lines,
    );
    if (answer.status === 413) return null;
    const { items } = jsonOf<{ items?: Record<string, BulkResult>[] }>(
      SERVER,
      expectSuccess(answer),
    );
    const results = items?.map((item) => Object.values(item)[0]!) ?? [];
    if (results.length === count && results.every((it) => Number.isInteger(it?.status)))
      return results;
    throw new ConnectError(`expected ${count} results, but ${describeResponse(SERVER, answer)}`);
  }

  async #send(method: string, path: string, body?: string): Promise<BufferedResponse> {
    const {
      'connection.url': urls,
      'connection.username': user,
      'connection.password': password,
    } = this.#config;
    const node = new URL(urls[this.#failureCount % urls.length]!);
    const userInfo = user ? `${user}:${password ?? ''}` : userInfoOf(node);
    const headers = {
      'content-type': path.startsWith('/_bulk') ? 'application/x-ndjson' : 'application/json',
      ...(userInfo !== null && {
        authorization: `Basic ${Buffer.from(userInfo).toString('base64')}`,
      }),
    };
    const url = new URL(node.origin + node.pathname.replace(/\/+$/, '') + path);
    try {
      return await sendRequest(SERVER, url, {
        method,
        headers,
        body: body === undefined ? null : Buffer.from(body),
        agent: url.protocol === 'https:' ? this.#agent : undefined,
        idleTimeoutMs: this.#config['read.timeout.ms'],
        signal: this.#signal,
      });
    } catch (error) {
      if (error instanceof RetriableError) this.#failureCount++;
      throw error;
    }
  }
}

function expectSuccess(answer: BufferedResponse): BufferedResponse {
  if (answer.status < 300) return answer;
  throw new ConnectError(describeResponse(SERVER, answer));
}
