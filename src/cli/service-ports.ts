/** The default ports of Confluent's services. */
export const DEFAULT_REGISTRY_PORT = 8081;
export const DEFAULT_REST_PORT = 8082;
export const DEFAULT_CONNECT_PORT = 8083;
