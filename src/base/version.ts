/** Identifies this build to users and to other programs. */
import type { BrokerLogger } from './logger.ts';

/** The version of `package.json`. `npm version` rewrites it (config/release/versions.js). */
export const VERSION = '1.1.0';

/** The Git commit of the sources, or null if it is unknown. The build sets it (config/build/commit.js). */
export const COMMIT: string | null = null;

/** Writes the line with which the log of a broker or a service begins. */
export function logVersion(logger: BrokerLogger): void {
  const commit = COMMIT === null ? '' : ` (commit ${COMMIT})`;
  logger.info(`starting odradek ${VERSION}${commit}`);
}
