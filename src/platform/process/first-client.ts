/** Lets the owner of a process learn that an application's client has reached one of the brokers in it. */
import { type Channel, channel } from 'node:diagnostics_channel';

const served: Channel = channel('odradek.client.served');

/** Costs nothing unless `onFirstClient` is waiting. */
export function noteClient(): void {
  served.publish(null);
}

export function onFirstClient(listener: () => void): void {
  const once = (): void => {
    served.unsubscribe(once);
    listener();
  };
  served.subscribe(once);
}
