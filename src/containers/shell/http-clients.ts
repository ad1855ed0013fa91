/** `curl` and `wget`, for one plain HTTP request to a server of the container's own stack. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { basename } from 'node:path/posix';
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { openOutput } from '../../interpreter/files.ts';
import { readFile, unsupported } from '../../interpreter/process.ts';
import { unescaped } from '../../interpreter/utilities.ts';
import { findEndpoint, type Process } from './process.ts';

type Args = readonly string[];
type Request = {
  readonly url: URL;
  readonly method: string;
  readonly headers: Args;
  readonly body: Buffer | undefined;
  readonly user?: string | undefined;
};
type Response = { readonly status: number; readonly head: string; readonly body: Buffer };

/** Each option is `LONG[,SHORT]`, with `=` if it takes a value. Those for timeouts and retries have no effect. */
const CURL_OPTIONS =
  'fail,f fail-with-body silent,s show-error,S head,I include,i location,L verbose,v insecure,k request,X= header,H= ' +
  'data,d= data-binary= data-raw= json= output,o= user,u= write-out,w= url= max-time,m= connect-timeout= retry= ' +
  'retry-delay= retry-max-time= retry-connrefused retry-all-errors no-progress-meter';
const WGET_OPTIONS =
  'quiet,q no-verbose spider output-document,O= header= method= post-data= body-data= post-file= body-file= timeout,T= tries,t=';
const CURL_BODIES = ['data', 'data-binary', 'data-raw', 'json'];
const WGET_BODIES = ['post-data', 'body-data', 'post-file', 'body-file'];
const EXIT_CODES = { curlConnect: 7, curlStatus: 22, wgetConnect: 4, wgetStatus: 8 };

export async function curl(args: Args, process: Process): Promise<number> {
  const { url, options, one } = parse('curl', CURL_OPTIONS, args);
  const [body, other] = CURL_BODIES.flatMap((name) =>
    (options.get(name) ?? []).map((value) => {
      if (name === 'data-raw' || !value.startsWith('@')) return Buffer.from(value);
      const content = readFile(value.slice(1), process);
      return name === 'data' ? Buffer.from(content.toString().replace(/[\r\n]/g, '')) : content;
    }),
  );
  if (other !== undefined) throw unsupported('curl with several --data');
  const headers = [
    ...(options.has('json') ? ['Content-Type: application/json'] : []),
    ...(options.get('header') ?? []),
  ];
  const method = methodOf('curl', args);
  const response = await send({ url, method, headers, body, user: one('user') }, process);
  const status = response?.status ?? 0;
  if (response !== null && !(status >= 400 && options.has('fail'))) {
    const write = outputOf(one('output') ?? '-', process);
    if (options.has('include') || options.has('head')) write(response.head);
    write(response.body);
  }
  const summary = unescaped(one('write-out') ?? '').replace(
    /%\{(?:http|response)_code\}/g,
    String(status).padStart(3, '0'),
  );
  if (summary.includes('%{')) throw unsupported(`curl -w ${summary}`);
  process.out(summary);
  if (
    response !== null &&
    (status < 400 || !(options.has('fail') || options.has('fail-with-body')))
  )
    return 0;
  const [code, message] =
    response === null
      ? [EXIT_CODES.curlConnect, `Failed to connect to ${url.host}`]
      : [EXIT_CODES.curlStatus, `The requested URL returned error: ${status}`];
  if (!options.has('silent') || options.has('show-error'))
    process.err(`curl: (${code}) ${message}\n`);
  return code;
}

export async function wget(args: Args, process: Process): Promise<number> {
  const { url, options, one } = parse('wget', WGET_OPTIONS, args);
  const [text, path] = ['data', 'file'].map((it) => one(`post-${it}`) ?? one(`body-${it}`));
  const body =
    path !== undefined
      ? readFile(path, process)
      : text === undefined
        ? undefined
        : Buffer.from(text);
  const response = await send(
    { url, method: methodOf('wget', args), headers: options.get('header') ?? [], body },
    process,
  );
  if (response === null || response.status >= 400) {
    if (!options.has('quiet'))
      process.err(`wget: ${url.host}: ${response?.head.split('\r')[0] ?? 'Connection refused'}\n`);
    return response === null ? EXIT_CODES.wgetConnect : EXIT_CODES.wgetStatus;
  }
  if (!options.has('spider'))
    outputOf(
      one('output-document') ?? (basename(url.pathname) || 'index.html'),
      process,
    )(response.body);
  return 0;
}

/** Returns the HTTP method of a command line, which a body changes to POST unless an option names it. */
export function methodOf(program: 'curl' | 'wget', args: Args): string {
  const isCurl = program === 'curl';
  const { options, one } = parse(program, isCurl ? CURL_OPTIONS : WGET_OPTIONS, args);
  const hasBody = (isCurl ? CURL_BODIES : WGET_BODIES).some((it) => options.has(it));
  const implied = options.has('head') ? 'HEAD' : hasBody ? 'POST' : 'GET';
  return one(isCurl ? 'request' : 'method') ?? implied;
}

function outputOf(name: string, process: Process): Process['out'] {
  return name === '-' ? process.out : openOutput(name, false, process);
}

function parse(
  program: string,
  table: string,
  args: Args,
): { url: URL; options: Map<string, Args>; one: (name: string) => string | undefined } {
  const known: NonNullable<ParseArgsConfig['options']> = {};
  for (const entry of table.split(' ')) {
    const [long = '', short] = entry.replace('=', '').split(',');
    known[long] = { type: entry.endsWith('=') ? 'string' : 'boolean', ...(short && { short }) };
  }
  const options = new Map<string, Args>();
  for (const token of parseArgs({ args: [...args], options: known, strict: false, tokens: true })
    .tokens) {
    if (token.kind === 'option-terminator') continue;
    if (token.kind === 'option' && !Object.hasOwn(known, token.name))
      throw unsupported(`${program} ${token.rawName}`);
    const name = token.kind === 'option' ? token.name : 'url';
    options.set(name, [...(options.get(name) ?? []), token.value ?? '']);
  }
  const [address = '', other] = options.get('url') ?? [];
  const text = address.includes('://') ? address : `http://${address}`;
  if (other !== undefined || !URL.canParse(text))
    throw unsupported(`${program} without exactly one valid URL`);
  const url = new URL(text);
  if (url.protocol !== 'http:') throw unsupported(`${program} ${url.protocol}//${url.host}`);
  return { url, options, one: (name) => options.get(name)?.at(-1) };
}

/** Returns the topic that a POST request to a REST proxy creates or produces to. */
function postedTopics({ pathname }: URL, body: Buffer | undefined): string[] {
  const match = /\/topics\/?$/.test(pathname)
    ? /"topic_name"\s*:\s*"([\w.-]+)"/.exec(body?.toString() ?? '')
    : /\/topics\/([\w.-]+)(?:\/records|\/partitions\/\d+)?\/?$/.exec(pathname);
  return match?.slice(1) ?? [];
}

/** Resolves to null if no HTTP server responds. */
async function send({ url, body, ...given }: Request, process: Process): Promise<Response | null> {
  const endpoint = findEndpoint(url.hostname, url.port || '80', process);
  if (endpoint === null) return null;
  const { method } = given;
  const auth =
    given.user ?? (url.username && decodeURIComponent(`${url.username}:${url.password}`));
  const path = url.pathname + url.search;
  if (method === 'POST')
    process.onTopicUse?.({ names: postedTopics(url, body), kafka: undefined, isWrite: true });
  const call = request({
    host: '127.0.0.1',
    port: endpoint.port,
    method,
    path,
    auth,
    agent: false,
    signal: process.signal,
  });
  call.setHeader('Accept', '*/*');
  if (body !== undefined) call.setHeader('Content-Type', 'application/x-www-form-urlencoded');
  for (const [name = '', value = ''] of given.headers.map((it) => it.split(/:\s*(.*)/s)))
    call.setHeader(name, value);
  const [response]: IncomingMessage[] = await once(
    call.on('error', () => {}).end(body),
    'response',
  ).catch(() => []);
  if (response === undefined) return null;
  const { statusCode: status = 0, statusMessage, rawHeaders } = response;
  const fields = rawHeaders.map((it, at) => (at % 2 === 0 ? `${it}: ` : `${it}\r\n`)).join('');
  const content = Buffer.concat(await response.toArray());
  if (status >= 400 && /^P/.test(method))
    process.onRefusal?.(
      `${method} ${url.host}${path} returned HTTP ${status}: ${content.subarray(0, 300)}`,
    );
  return { status, head: `HTTP/1.1 ${status} ${statusMessage}\r\n${fields}\r\n`, body: content };
}
