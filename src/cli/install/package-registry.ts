/** Downloads tarballs from the npm registry that npm would use: https://docs.npmjs.com/cli/configuring-npm/npmrc */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { byteSizeText } from '../../base/text/byte-size.ts';
import { UserError } from '../../base/user-error.ts';
import { authorizationOf, parseServiceUrl } from '../../http/service-client.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';

const DEFAULT_REGISTRY = 'https://registry.npmjs.org';
const SILENCE_MS_MAX = 60_000;
/** Several times the size of the largest package, which is DuckDB's binary. */
const TARBALL_BYTES_MAX = 256 * 1024 * 1024;

export class PackageRegistry {
  private readonly settings: Map<string, string> = new Map();
  private readonly silenceMsMax: number;

  /** Reads the user's `.npmrc`, then the project's, then the environment. A later setting overrides an earlier one. */
  constructor(
    environment: NodeJS.ProcessEnv,
    project: string,
    silenceMsMax: number = SILENCE_MS_MAX,
  ) {
    this.silenceMsMax = silenceMsMax;
    const variable = (name: string): string | undefined =>
      environment[`npm_config_${name}`] || environment[`NPM_CONFIG_${name.toUpperCase()}`];
    const files = [variable('userconfig') || join(homedir(), '.npmrc'), join(project, '.npmrc')];
    for (const text of files.filter((it) => existsSync(it)).map((it) => readUserText(it))) {
      for (const [, key, , value] of text.matchAll(
        /^[ \t]*([^\s#;=]+)[ \t]*=[ \t]*(["']?)(.*?)\2[ \t]*$/gm,
      )) {
        this.settings.set(
          key!,
          value!.replace(/\$\{(\w+)\??\}/g, (_, name) => environment[name] ?? ''),
        );
      }
    }
    const registry = variable('registry');
    if (registry) this.settings.set('registry', registry);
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
        `cannot download ${url}: ${messageOf((error as Error).cause ?? error)}\n` +
          'NPM_CONFIG_REGISTRY or .npmrc selects the registry and its credentials',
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

  /** `fetch` follows redirects, which registries use for their storage, and sends no credentials to another origin. */
  private async read(
    url: string,
    authorization: string | null,
    onProgress: (size: string) => void,
  ): Promise<Buffer> {
    const controller = new AbortController();
    const silence = new Error(`no data for ${this.silenceMsMax / 1000} s`);
    const timer = setTimeout(() => controller.abort(silence), this.silenceMsMax);
    try {
      const headers = authorization === null ? {} : { authorization };
      const response = await fetch(url, { headers, signal: controller.signal });
      if (!response.ok) throw new Error(`HTTP ${response.status} ${response.statusText}`);
      const chunks: Uint8Array[] = [];
      let sizeBytes = 0;
      for await (const chunk of response.body ?? []) {
        timer.refresh();
        chunks.push(chunk);
        sizeBytes += chunk.length;
        if (sizeBytes > TARBALL_BYTES_MAX) throw new Error('the response is too large');
        onProgress(byteSizeText(sizeBytes));
      }
      return Buffer.concat(chunks);
    } finally {
      clearTimeout(timer);
      controller.abort();
    }
  }
}
