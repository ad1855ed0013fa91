/** Downloads tarballs from the npm registry that npm would use. */
import type { IncomingMessage } from 'node:http';
import { messageOf } from '../../base/error-message.ts';
import { byteSizeText } from '../../base/text/byte-size.ts';
import { UserError } from '../../base/user-error.ts';
import { authorizationOf, parseServiceUrl } from '../../http/service-client.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { NpmSettings } from './npm-settings.ts';
import { routedGet } from './routed-request.ts';

const DEFAULT_REGISTRY = 'https://registry.npmjs.org';
const REDIRECTS_MAX = 20;
const SILENCE_MS_MAX = 60_000;
/** Several times the size of the largest package, which is DuckDB's binary. */
const TARBALL_BYTES_MAX = 256 * 1024 * 1024;

export class PackageRegistry {
  private readonly settings: NpmSettings;
  private readonly silenceMsMax: number;

  constructor(
    environment: NodeJS.ProcessEnv,
    project: string,
    silenceMsMax: number = SILENCE_MS_MAX,
  ) {
    this.silenceMsMax = silenceMsMax;
    this.settings = new NpmSettings(environment, project);
  }

  /** @param onProgress Receives the size that has arrived, such as `1.5 MB`. */
  async download(
    { name, version }: { readonly name: string; readonly version: string },
    onProgress: (size: string) => void,
  ): Promise<Buffer> {
    const { settings } = this;
    const registry = settings.get(`${name.split('/')[0]}:registry`) || settings.get('registry');
    const { base, login } = parseServiceUrl('npm registry', registry || DEFAULT_REGISTRY);
    const url = `${base}/${name}/-/${name.split('/').at(-1)}-${version}.tgz`;
    try {
      return await this.read(url, authorizationOf(login) ?? this.authorizationFor(url), onProgress);
    } catch (error) {
      throw new UserError(
        `cannot download ${url}: ${messageOf(error) || (error as NodeJS.ErrnoException).code}\n` +
          '.npmrc or NPM_CONFIG_* sets the registry, its credentials, the proxy and cafile',
      );
    }
  }

  /** Credentials belong to a host and path, as in `//host/path/:_authToken`. The longest matching path counts. */
  private authorizationFor(url: string): string | null {
    const parts = url.split('/').slice(2);
    while (parts.pop() !== undefined && parts.length > 0) {
      const setting = (key: string): string | undefined =>
        this.settings.get(`//${parts.join('/')}/:${key}`) ??
        this.settings.get(`//${parts.join('/')}:${key}`);
      const [token, basic, name] = ['_authToken', '_auth', 'username'].map(setting);
      if (token) return `Bearer ${token}`;
      if (basic) return `Basic ${basic}`;
      const password = Buffer.from(setting('_password') ?? '', 'base64').toString();
      if (name) return authorizationOf({ name, password });
    }
    return null;
  }

  private async read(
    url: string,
    authorization: string | null,
    onProgress: (size: string) => void,
  ): Promise<Buffer> {
    const controller = new AbortController();
    const silence = new Error(`no data for ${this.silenceMsMax / 1000} s`);
    const timer = setTimeout(() => controller.abort(silence), this.silenceMsMax);
    try {
      const response = await this.open(new URL(url), authorization, controller.signal);
      const chunks: Uint8Array[] = [];
      let sizeBytes = 0;
      for await (const chunk of response as AsyncIterable<Buffer>) {
        timer.refresh();
        chunks.push(chunk);
        sizeBytes += chunk.length;
        if (sizeBytes > TARBALL_BYTES_MAX) throw new Error('the response is too large');
        onProgress(byteSizeText(sizeBytes));
      }
      return Buffer.concat(chunks);
    } catch (error) {
      throw controller.signal.aborted ? silence : error;
    } finally {
      clearTimeout(timer);
      controller.abort();
    }
  }

  /** Follows redirects, which registries use for their storage, and sends no credentials to another origin. */
  private async open(
    first: URL,
    authorization: string | null,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    let url = first;
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const headers =
        authorization !== null && url.origin === first.origin ? { authorization } : {};
      const response = await routedGet(url, headers, this.settings.routeTo(url), signal);
      const { statusCode = 0, statusMessage } = response;
      if (statusCode === 200) return response;
      response.destroy();
      const { location } = response.headers;
      if (statusCode < 300 || statusCode >= 400 || location === undefined)
        throw new Error(`HTTP ${statusCode} ${statusMessage}`);
      url = new URL(location, url);
    }
    throw new Error(`more than ${REDIRECTS_MAX} redirects`);
  }
}
