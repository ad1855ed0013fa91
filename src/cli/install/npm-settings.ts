/** Reads npm's settings for a registry and the way to it: https://docs.npmjs.com/cli/configuring-npm/npmrc */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import type { Route } from './routed-request.ts';

const LINE = /^[ \t]*([^\s#;=]+)[ \t]*=[ \t]*(["']?)(.*?)\2[ \t]*$/gm;

export class NpmSettings {
  private readonly values: Map<string, string> = new Map();
  /** The environment by lower-case names, because npm ignores their case. Empty variables are left out. */
  private readonly variables: Map<string, string> = new Map();
  private readonly project: string;

  /** Reads the user's `.npmrc`, then the project's, then the environment. A later setting overrides an earlier one. */
  constructor(environment: NodeJS.ProcessEnv, project: string) {
    this.project = project;
    for (const [name, value] of Object.entries(environment))
      if (value) this.variables.set(name.toLowerCase(), value);
    const user = this.variables.get('npm_config_userconfig') ?? join(homedir(), '.npmrc');
    for (const file of [user, join(project, '.npmrc')].filter((it) => existsSync(it)))
      for (const [key, value] of parseNpmrc(readUserText(file), environment))
        this.values.set(key, value);
    for (const [name, value] of this.variables) {
      const [, key] = /^npm_config_(.+)/.exec(name) ?? [];
      if (key !== undefined) this.values.set(key.replaceAll('_', '-'), value);
    }
  }

  get(key: string): string | undefined {
    return this.values.get(key) || undefined;
  }

  /** @throws UserError If the proxy is not an HTTP proxy, or `cafile` cannot be read. */
  routeTo(url: URL): Route {
    const file = this.enabled('cafile')?.replace(/^~(?=[/\\])/, homedir());
    return {
      proxy: this.isExempt(url) ? null : this.proxyFor(url),
      ca:
        file === undefined
          ? this.enabled('ca')?.replace(/(?:\\r)?\\n/g, '\n')
          : readUserText(resolve(this.project, file)),
      verifiesCertificates: this.get('strict-ssl') !== 'false',
    };
  }

  /** `null` and `false` turn a setting of an earlier source off. */
  private enabled(key: string): string | undefined {
    const value = this.get(key);
    return value === 'null' || value === 'false' ? undefined : value;
  }

  /** npm prefers the HTTPS proxy for every URL, and uses `HTTP_PROXY` only for plain HTTP. */
  private proxyFor({ protocol }: URL): URL | null {
    const text =
      this.enabled('https-proxy') ??
      this.enabled('proxy') ??
      this.variables.get('https_proxy') ??
      (protocol === 'http:' ? this.variables.get('http_proxy') : undefined);
    if (text === undefined) return null;
    const full = text.includes('://') ? text : `http://${text}`;
    if (/^https?:/i.test(full) && URL.canParse(full)) return new URL(full);
    const shown = text.replace(/[^/]*@/, '');
    throw new UserError(`invalid proxy "${shown}": expected http://host:port or https://host:port`);
  }

  /** An entry of `noproxy` covers a domain and its subdomains. */
  private isExempt({ hostname }: URL): boolean {
    const list = this.get('noproxy') ?? this.variables.get('no_proxy') ?? '';
    const domains = list.toLowerCase().match(/[^\s,]+/g) ?? [];
    return domains.some(
      (it) => it === '*' || `.${hostname}`.endsWith(`.${it.replace(/^\*?\./, '')}`),
    );
  }
}

/** The values of an array, whose lines have the key `name[]`, are joined with line breaks. */
function parseNpmrc(text: string, environment: NodeJS.ProcessEnv): Map<string, string> {
  const values = new Map<string, string>();
  for (const [, written, , template] of text.matchAll(LINE)) {
    const key = written!.replace(/\[\]$/, '');
    const value = template!.replace(/\$\{(\w+)\??\}/g, (_, name) => environment[name] ?? '');
    const earlier = key === written ? undefined : values.get(key);
    values.set(key, earlier === undefined ? value : `${earlier}\n${value}`);
  }
  return values;
}
