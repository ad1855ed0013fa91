/** What `odradek start` prints on standard output once every server has bound its port. */
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';

/** The URLs of the embedded services. A service that is not running is absent. */
export type ServiceUrls = {
  readonly schemaRegistryUrl?: string;
  readonly restUrl?: string;
  readonly connectUrl?: string;
};

export type Announcement = ServiceUrls & {
  readonly pid: number;
  readonly brokers: readonly {
    readonly nodeId: number;
    readonly bootstrapServers: string;
    /** The id with which the broker's process started, if the broker has a process of its own. */
    readonly pid?: number;
  }[];
  /** The data directories, or null if the data is in memory. */
  readonly dataDirs: readonly string[] | null;
  readonly adminUrl: string | null;
  /** The admin servers of a cluster that has one for each broker. The text names none of them. */
  readonly memberAdminUrls?: readonly string[];
  readonly consoleUrl: string | null;
  /** The CA that clients must trust, with `--tls`. */
  readonly caFile?: string | undefined;
  /** The warnings about the config and `--topics`. They have also been logged, so the text omits them. */
  readonly warnings: readonly string[];
  /** Further lines for people, which the JSON form omits. */
  readonly lines: readonly string[];
};

export type Announcer = (announcement: Announcement) => void;

/** Prints the addresses as text, or as one line of JSON. Scripts treat the first line as a successful startup. */
export function printAnnouncement(announcement: Announcement, isJson: boolean): void {
  const text = isJson
    ? JSON.stringify(addressesOf(announcement))
    : textLines(announcement).join('\n');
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

/** Returns the object that `--json` prints. */
export function addressesOf(announcement: Announcement): object {
  const { brokers, adminUrl, memberAdminUrls, consoleUrl, pid, warnings } = announcement;
  const {
    schemaRegistryUrl = null,
    restUrl = null,
    connectUrl = null,
    caFile = null,
  } = announcement;
  return {
    bootstrapServers: bootstrapServersOf(brokers),
    adminUrl: adminUrl ?? memberAdminUrls?.[0] ?? null,
    schemaRegistryUrl,
    restUrl,
    connectUrl,
    consoleUrl,
    caFile,
    pid,
    brokers: brokers.map(({ nodeId, bootstrapServers, pid }) => ({
      nodeId,
      bootstrapServers,
      pid,
    })),
    warnings,
  };
}

export function bootstrapServersOf(brokers: Announcement['brokers']): string {
  return brokers.map(({ bootstrapServers }) => bootstrapServers).join(',');
}
