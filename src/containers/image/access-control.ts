/** Recognizes the Kafka configs that restrict access, so that a container fails instead of ignoring them. */

const PROTOCOL = '(?:SSL|SASL_PLAINTEXT|SASL_SSL)';
const ACCESS_CONTROL = new RegExp(
  [
    'authorizer\\.class\\.name *= *\\w',
    'ssl\\.client\\.auth *= *required',
    `\\b${PROTOCOL}://`,
    // Kafka's default map names each protocol after itself, which secures no listener.
    `\\b(\\w+):(?!\\1\\b)${PROTOCOL}\\b`,
  ].join('|'),
);

/** Returns whether a script or a config, as `key=value`, turns on TLS, authentication or authorization. */
export function restrictsAccess(text: string): boolean {
  return ACCESS_CONTROL.test(text);
}

/** Returns the key of a config that restricts access. */
export function findAccessConfig(properties: ReadonlyMap<string, string>): string | undefined {
  return [...properties].find((it) => restrictsAccess(it.join('=')))?.[0];
}
