/** The default ports of Confluent's services. */
export const DEFAULT_REGISTRY_PORT = 8081;
export const DEFAULT_REST_PORT = 8082;
export const DEFAULT_CONNECT_PORT = 8083;
/** The default port of `odradek console`, as of other Kafka consoles. */
export const DEFAULT_CONSOLE_PORT = 8080;
export const DEFAULT_ADMIN_PORT = 9644;
