/** Reads an issuer's JSON Web Key Set from a file or from the configured URL. HTTP redirects are treated as errors. */
import { readFile, stat } from 'node:fs/promises';
import type { IncomingMessage, RequestOptions } from 'node:http';
import { fileURLToPath } from 'node:url';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';

export interface KeySource {
  /** Resolves to the text of the key set. Rejects if it cannot be read. */
  read(): Promise<string>;
  /**
   * Whether the key set may have changed since the last read. Always false for a URL, which is refreshed on a timer.
   */
  hasChanged(): Promise<boolean>;
}

const FETCH_TIMEOUT_MS = 5000;
/** Size limit of a key set, enough for ten thousand keys. */
const SIZE_BYTES_MAX = 8 * 1024 * 1024;

export function keySourceOf(url: URL): KeySource {
  return url.protocol === 'file:' ? new FileSource(fileURLToPath(url)) : new HttpSource(url);
}

class FileSource implements KeySource {
  private readonly path: string;
  private modifiedAtMs: number;

  constructor(path: string) {
    this.path = path;
    this.modifiedAtMs = -1;
  }

  async read(): Promise<string> {
    const stats = await stat(this.path);
    if (!stats.isFile() || stats.size > SIZE_BYTES_MAX)
      throw new Error(`${this.path} is not a regular file of at most 8 MiB`);
    const text = decodeUtf8OrLatin1(await readFile(this.path));
    this.modifiedAtMs = stats.mtimeMs;
    return text;
  }

  async hasChanged(): Promise<boolean> {
    // While the file is missing, the old keys stay valid.
    const mtimeMs = await stat(this.path).then(
      (found) => found.mtimeMs,
      () => this.modifiedAtMs,
    );
    return mtimeMs !== this.modifiedAtMs;
  }
}

class HttpSource implements KeySource {
  private readonly url: URL;

  constructor(url: URL) {
    this.url = url;
  }

  async read(): Promise<string> {
    const { get } = await (this.url.protocol === 'https:'
      ? import('node:https')
      : import('node:http'));
    return fetchText(get, this.url);
  }

  async hasChanged(): Promise<boolean> {
    return false;
  }
}

type Get = (
  url: URL,
  options: RequestOptions,
  onResponse: (response: IncomingMessage) => void,
) => NodeJS.EventEmitter;

function fetchText(get: Get, url: URL): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = {
      headers: { accept: 'application/json, application/jwk-set+json' },
      signal: AbortSignal.timeout(FETCH_TIMEOUT_MS),
    };
    const request = get(url, options, (response) => {
      const { statusCode } = response;
      const chunks: Buffer[] = [];
      let sizeBytes = 0;
      response.on('error', reject);
      response.on('data', (chunk: Buffer) => {
        sizeBytes += chunk.length;
        if (sizeBytes > SIZE_BYTES_MAX) response.destroy(new Error('the response is too large'));
        else chunks.push(chunk);
      });
      response.on('end', () => {
        if (statusCode === 200) resolve(decodeUtf8OrLatin1(Buffer.concat(chunks)));
        else reject(new Error(`the response has status ${statusCode}`));
      });
    });
    request.on('error', reject);
  });
}
