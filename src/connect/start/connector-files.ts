/** Reads connector configs from files: Java properties, the REST API's `{"name","config"}`, or a flat JSON object. */

import { jsonMembers } from '../../base/json/json-members.ts';
import { decodeText } from '../../base/text/decode-text.ts';
import { decodeProperties, parseProperties } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import type { Properties } from '../worker/settings/worker-settings.ts';

/** `origin` names the file or option that the config came from, for error messages. */
export type ConnectorSource = { readonly origin: string; readonly config: Properties };

/** Reads the files. A JSON file may also hold an array of connectors. Throws a `UserError` that names the file. */
export function readConnectorFiles(paths: readonly string[]): ConnectorSource[] {
  return checkNames(paths.flatMap(readConnectorFile));
}

export function readConnectorFile(path: string): ConnectorSource[] {
  const decode = (bytes: Buffer): string => {
    const text = decodeProperties(bytes);
    return isJson(text, path) ? decodeText(bytes) : text;
  };
  return parseConnectors(readUserText(path, { decode }), path);
}

function isJson(text: string, origin: string): boolean {
  return /^\s*[{[]/.test(text) || /\.json$/i.test(origin);
}

/** Throws unless every connector has a class and a name of its own. */
export function checkNames(connectors: readonly ConnectorSource[]): ConnectorSource[] {
  const originByName = new Map<string, string>();
  for (const { origin, config } of connectors) {
    const name = config.get('name') ?? '';
    if (!config.has('connector.class')) {
      const hint = config.has('bootstrap.servers')
        ? ': it looks like the properties of a worker'
        : '';
      throw new UserError(`${origin} does not set connector.class${hint}`);
    }
    if (name === '') throw new UserError(`${origin} does not set the connector's name`);
    const other = originByName.get(name);
    if (other !== undefined)
      throw new UserError(`${other} and ${origin} both define the connector ${name}`);
    originByName.set(name, origin);
  }
  return [...connectors];
}

export function parseConnectors(text: string, origin: string): ConnectorSource[] {
  if (!isJson(text, origin)) return [withTrimmedName(parseProperties(text), origin)];
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw new UserError(
      `${origin} is not valid JSON: ${withoutExcerpt((error as Error).message, text)}`,
    );
  }
  const objects = Array.isArray(parsed)
    ? jsonMembers(text).map((member) => member.text)
    : [text.trim()];
  return objects.map((json) => withTrimmedName(parseJsonConnector(json, origin), origin));
}

/** Replaces the excerpt in a message of `JSON.parse` with its line number, because it may contain a password. */
function withoutExcerpt(message: string, text: string): string {
  const match = /^(.*?), (?:\.{3})?"(.*)"(?:\.{3})? is not valid JSON$/s.exec(message);
  if (match === null) return message;
  const excerpt = match[2]!;
  const middle = text.indexOf(excerpt) + excerpt.length / 2;
  return `${match[1]} near line ${text.slice(0, middle + 1).split('\n').length}`;
}

function withTrimmedName(config: Map<string, string>, origin: string): ConnectorSource {
  if (config.has('name')) config.set('name', config.get('name')!.trim());
  return { origin, config };
}

function parseJsonConnector(json: string, origin: string): Map<string, string> {
  if (!json.startsWith('{'))
    throw new UserError(`${origin}: expected a JSON object for each connector`);
  const members = new Map(jsonMembers(json).map(({ name, text }) => [name, text]));
  const inner = members.get('config');
  if (!inner?.startsWith('{')) return parseSettings(json, origin);
  const config = parseSettings(inner, origin);
  const { name, initial_state: state } = JSON.parse(json) as {
    name?: unknown;
    initial_state?: unknown;
  };
  if (state != null && String(state).toUpperCase() !== 'RUNNING') {
    throw new UserError(
      `${origin}: initial_state ${state} is not supported in a file: use the REST API`,
    );
  }
  if (name == null) return config;
  if ((config.get('name') ?? String(name)) === String(name))
    return config.set('name', String(name));
  throw new UserError(
    `${origin}: the name ${name} differs from config.name, which is ${config.get('name')}`,
  );
}

/** Numbers and booleans keep their source text, so that no digit is lost. A null leaves the setting unset. */
function parseSettings(json: string, origin: string): Map<string, string> {
  const members = jsonMembers(json).filter(({ text }) => text !== 'null');
  return new Map(
    members.map(({ name, text }) => {
      if (/^[{[]/.test(text))
        throw new UserError(`${origin}: the value of ${name} must be a string`);
      return [name, text.startsWith('"') ? (JSON.parse(text) as string) : text];
    }),
  );
}
