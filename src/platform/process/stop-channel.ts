/** Announces that a broker has stopped. The library's loader (bin/compiled.cjs) then saves its V8 code cache. */

import { channel } from 'node:diagnostics_channel';

export function announceBrokerStopped(): void {
  channel('odradek:broker:stopped').publish(undefined);
}
