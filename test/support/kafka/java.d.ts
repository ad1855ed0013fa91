/** Returns the command that runs a main class with its arguments. */
export type Java = (...program: string[]) => [command: string, args: string[]];

/** Downloads a release once, and returns its class path. Default: KAFKA_VERSION, or the release that Odradek implements. */
export function kafkaJars(version?: string): string;

/** The default JVM options suit a short run. */
export function kafkaJava(version?: string, jvmOptions?: readonly string[]): Java;
