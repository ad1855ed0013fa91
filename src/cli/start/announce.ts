/** What `odradek start` prints on standard output once every server has bound its port. */
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';

/** The URLs of the embedded services. A service that is not running is absent. */
export type ServiceUrls = {
  readonly schemaRegistryUrl?: string;
  readonly restUrl?: string;
  readonly connectUrl?: string;
};

export type Announcement = ServiceUrls & {
  readonly brokers: readonly { readonly nodeId: number; readonly bootstrapServers: string }[];
  /** The data directories, or null if the data is in memory. */
  readonly dataDirs: readonly string[] | null;
  readonly adminUrl: string | null;
  readonly consoleUrl: string | null;
  /** The CA that clients must trust, with `--tls`. */
  readonly caFile?: string | undefined;
  /** Further lines for people, which the JSON form omits. */
  readonly lines: readonly string[];
};

/** Prints the addresses as text, or as one line of JSON. Scripts treat the first line as a successful startup. */
export function announce(announcement: Announcement, isJson: boolean): void {
  const text = isJson ? jsonLine(announcement) : textLines(announcement).join('\n');
  new NonBlockingOutput(1).write(`${text}\n`);
}

function textLines({ brokers, dataDirs, adminUrl, consoleUrl, lines }: Announcement): string[] {
  const place = dataDirs === null ? 'in memory' : `in ${dataDirs.join(', ')}`;
  const admin = adminUrl === null ? '' : `, admin on ${adminUrl}`;
  return [
    `odradek: serving on ${bootstrapServersOf(brokers)} (data ${place})${admin}`,
    ...(consoleUrl === null ? [] : [`console: ${consoleUrl}`]),
    ...lines,
  ];
}

function jsonLine(announcement: Announcement): string {
  const { brokers, adminUrl, consoleUrl } = announcement;
  const {
    schemaRegistryUrl = null,
    restUrl = null,
    connectUrl = null,
    caFile = null,
  } = announcement;
  return JSON.stringify({
    bootstrapServers: bootstrapServersOf(brokers),
    adminUrl,
    schemaRegistryUrl,
    restUrl,
    connectUrl,
    consoleUrl,
    caFile,
    pid: process.pid,
    brokers: brokers.map(({ nodeId, bootstrapServers }) => ({ nodeId, bootstrapServers })),
  });
}

function bootstrapServersOf(brokers: Announcement['brokers']): string {
  return brokers.map(({ bootstrapServers }) => bootstrapServers).join(',');
}
