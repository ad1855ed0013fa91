/** The Java class names of the JAAS login modules, and the name of the OAUTHBEARER mechanism. */
const PACKAGE = 'org.apache.kafka.common.security';

export const PLAIN_MODULE: string = `${PACKAGE}.plain.PlainLoginModule`;
export const SCRAM_MODULE: string = `${PACKAGE}.scram.ScramLoginModule`;
export const BEARER_MODULE: string = `${PACKAGE}.oauthbearer.OAuthBearerLoginModule`;
export const OAUTHBEARER = 'OAUTHBEARER';
