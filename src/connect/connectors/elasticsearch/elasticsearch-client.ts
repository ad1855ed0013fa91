/** The requests that the sink needs. Elasticsearch 7 and later and OpenSearch answer them alike. */

import type { BufferedResponse } from '../../../http/http-request.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import { describeResponse, jsonOf, sendRequest, userInfoOf } from '../http-request.ts';
import type { ElasticsearchConfig } from './elasticsearch-settings.ts';

export type BulkResult = {
  readonly status: number;
  readonly error?: { readonly type: string; readonly reason: string };
};

const SERVER = 'Elasticsearch';

export class ElasticsearchClient {
  readonly #config: ElasticsearchConfig;
  readonly #signal: AbortSignal;
  #failureCount = 0;

  constructor(config: ElasticsearchConfig, signal: AbortSignal) {
    this.#config = config;
    this.#signal = signal;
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

  /** Returns the result of each action, in order. */
  async bulk(lines: string, count: number): Promise<readonly BulkResult[]> {
    const answer = await this.#send(
      'POST',
      '/_bulk?filter_path=items.*.status,items.*.error',
      lines,
    );
    const { items } = jsonOf<{ items?: Record<string, BulkResult>[] }>(
      SERVER,
      expectSuccess(answer),
    );
    if (items?.length !== count)
      throw new ConnectError(`expected ${count} results, but ${describeResponse(SERVER, answer)}`);
    return items.map((item) => Object.values(item)[0]!);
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
