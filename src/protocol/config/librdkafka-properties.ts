/** The client properties of librdkafka that name PEM files, each with Java's property that holds the file's text. */
export const PEM_PROPERTIES: ReadonlyMap<string, string> = new Map([
  ['ssl.ca.location', 'ssl.truststore.certificates'],
  ['ssl.certificate.location', 'ssl.keystore.certificate.chain'],
  ['ssl.key.location', 'ssl.keystore.key'],
]);
