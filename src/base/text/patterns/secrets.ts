/** Recognizes secrets in text that no config definition describes. In doubt, text counts as a secret. */

/** A value can hold further settings, as that of `KAFKA_OPTS` does, so the name can precede any `=`. */
const SECRET_SETTING = /(?:pass|secret|jaas|keystore[._]key|user[._]info).*=/is;
const URL_WITH_PASSWORD = /:\/\/[^/]*:[^/]*@/;
/** In prose, a secret ends at a space or a quote. Each pattern captures the text before it. `token: ` is a parser's wording. */
const SECRETS_IN_PROSE = [
  /(:\/\/[^\s/:]*:)[^\s/]*(?=@)/g,
  /((?:pass(?:word|phrase)|pwd|secret|api[_-]?key|token(?!: ))[\\"']* ?[=:] ?)(?:(["'])(?:\\.|.)*?(?:\2|$)|[^\s&;]+)/gis,
  /(\b(?:Bearer|Basic) )[\w.+/=~-]{16,}/g,
];

/** Returns whether a command-line argument or a `NAME=VALUE` setting holds a secret. */
export function holdsSecret(text: string): boolean {
  return SECRET_SETTING.test(text) || hasUrlWithPassword(text);
}

export function hasUrlWithPassword(text: string): boolean {
  return URL_WITH_PASSWORD.test(text);
}

/** Replaces the secrets in a message, which can quote a URL, a record or a request, with `***`. */
export function maskSecrets(message: string): string {
  return SECRETS_IN_PROSE.reduce((it, secret) => it.replace(secret, '$1***'), message);
}
