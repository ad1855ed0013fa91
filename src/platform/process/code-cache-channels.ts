/** Tells the loader (bin/compiled.cjs) when a V8 code cache is worth saving. */

import { channel } from 'node:diagnostics_channel';

/** Announces that a broker of the library has stopped, so the code for its startup and shutdown is compiled. */
export function announceBrokerStopped(): void {
  channel('odradek:broker:stopped').publish(undefined);
}

/** Announces that `odradek start` is about to check and load existing logs, which a first startup never does. */
export function announceRestart(): void {
  channel('odradek:broker:restart').publish(undefined);
}

/** Announces that `odradek start` serves clients, or that `odradek run` has loaded its code and only waits for its broker. */
export function announceStartupCompiled(): void {
  channel('odradek:startup:compiled').publish(undefined);
}
