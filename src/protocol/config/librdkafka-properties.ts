/** The client properties of librdkafka that name PEM files, each with Java's property that holds the file's text. */
export const PEM_PROPERTIES: ReadonlyMap<string, string> = new Map([
  ['ssl.ca.location', 'ssl.truststore.certificates'],
  ['ssl.certificate.location', 'ssl.keystore.certificate.chain'],
  ['ssl.key.location', 'ssl.keystore.key'],
]);

/** The client properties of librdkafka whose value fits one of Java's, each with that property. */
export const RENAMED_PROPERTIES: ReadonlyMap<string, string> = new Map([
  ['sasl.mechanisms', 'sasl.mechanism'],
  ['sasl.oauthbearer.client.id', 'sasl.oauthbearer.client.credentials.client.id'],
  ['sasl.oauthbearer.client.secret', 'sasl.oauthbearer.client.credentials.client.secret'],
  ['ssl.ca.pem', 'ssl.truststore.certificates'],
  ['ssl.certificate.pem', 'ssl.keystore.certificate.chain'],
  ['ssl.key.pem', 'ssl.keystore.key'],
]);

const OF_OPENSSL = "Node's OpenSSL keeps its own settings";
const OF_KERBEROS = 'a Kerberos login is configured with sasl.jaas.config';

/** The connection properties of librdkafka that have no effect on Odradek's commands, each with the reason. */
export const UNSUPPORTED_PROPERTIES: ReadonlyMap<string, string> = new Map([
  ['ssl.curves.list', OF_OPENSSL],
  ['ssl.sigalgs.list', OF_OPENSSL],
  ['ssl.providers', OF_OPENSSL],
  ['ssl.engine.location', OF_OPENSSL],
  ['ssl.engine.id', OF_OPENSSL],
  ['ssl.ca.certificate.stores', "Windows' certificate stores are not read: set ssl.ca.location"],
  ['sasl.kerberos.principal', OF_KERBEROS],
  ['sasl.kerberos.keytab', OF_KERBEROS],
  ['sasl.oauthbearer.config', 'an unsigned token is configured with sasl.jaas.config'],
]);
