/** Response bodies that are produced while they are sent, at the pace of the HTTP client. */
import { pipeline } from 'node:stream/promises';
import { userErrorsAsBadRequests } from '../broker/admin/json-errors.ts';
import type { Reply } from '../http/fastify.ts';
import { PAGE_HEADERS } from './page-files.ts';

export class StreamedBody {
  private readonly headers: Readonly<Record<string, string>>;
  private readonly chunks: AsyncGenerator<string>;

  /**
   * `chunks` must yield regularly, if only the empty string: it is stopped at its next `yield` when the HTTP client
   * disconnects.
   */
  constructor(headers: Readonly<Record<string, string>>, chunks: AsyncGenerator<string>) {
    this.headers = headers;
    this.chunks = chunks;
  }

  /**
   * Sends the response. An error before the first chunk is thrown, so that it becomes an error response. A later one
   * aborts the response, so that the client cannot mistake a partial body for a complete one.
   */
  async send(reply: Reply): Promise<void> {
    const { chunks } = this;
    const first = await userErrorsAsBadRequests(() => chunks.next());
    const response = reply.hijack().raw;
    response.writeHead(200, { ...PAGE_HEADERS, ...this.headers });
    response.flushHeaders();
    try {
      if (!first.done) response.write(first.value);
      await pipeline(chunks, response);
    } catch {
      // `pipeline` has destroyed the response.
    } finally {
      await chunks.return(undefined);
    }
  }
}
