/** Finds the files that a real image would load, and that the translation of its settings does not read. */

const OF_BROKER =
  /^(?!\/mnt\/shared\/config\/).*(?:\/(?:server|kafka)\.properties|\.jar|initdb\.d\/.+)$/;
/** Monitoring agents, and the build files of a project that is mounted as a whole. */
const HARMLESS_JAR = /(?:jmx|jolokia|javaagent|-wrapper|\/(?:target|build\/libs)\/)[^/]*\.jar$/;
const OF_SERVICE =
  /\.(?:jar|zip|class)$|\/(?:schema-registry|kafka-rest|kafka-connect)\.properties$/;

/** Returns whether a broker's image would take configs or code from a file, even if Odradek can do without it. */
export function isBrokerFile(path: string): boolean {
  return OF_BROKER.test(path);
}

/** A broker that is given the properties file `configFile` reads no other. */
export function findUnreadBrokerFile(
  paths: readonly string[],
  configFile?: string,
): string | undefined {
  const isUnused = (path: string): boolean =>
    path === configFile || (configFile !== undefined && path.endsWith('.properties'));
  return paths.find((it) => isBrokerFile(it) && !HARMLESS_JAR.test(it) && !isUnused(it));
}

export function findUnreadServiceFile(paths: readonly string[]): string | undefined {
  return paths.find((it) => OF_SERVICE.test(it));
}
