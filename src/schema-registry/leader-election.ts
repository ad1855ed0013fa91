/**
 * Elects the leader, the only registry instance that writes to `_schemas`. The instances join a Kafka group, and the
 * one whose URL sorts first becomes the leader. The group protocol is that of Confluent Schema Registry
 * (SchemaRegistryCoordinator), so Odradek and Confluent instances can serve one cluster together.
 */
import type { BrokerLogger } from '../base/logger.ts';
import type { Client } from '../client/client.ts';
import { GroupSession } from '../client/group/group-session.ts';
import { clearTimeout, setTimeout } from '../platform/real-time.ts';
import { sleep } from '../platform/timers.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import type { JoinGroupResponse } from '../protocol/generated/join-group.ts';

/** The address at which other registries reach a registry. */
export type RegistryAddress = {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
};

type Identity = RegistryAddress & {
  readonly version: number;
  readonly master_eligibility: boolean;
};

type Waiting = { readonly resolve: (url: string | null) => void; readonly timer: NodeJS.Timeout };

const FORMAT_VERSION = 1;
const SESSION_TIMEOUT_MS = 10_000;
const HEARTBEAT_INTERVAL_MS = 1_000;
const RETRY_BACKOFF_MS = 500;

export class LeaderElection {
  readonly groupId: string;
  private readonly client: Client;
  private readonly ownUrl: string;
  private readonly session: GroupSession;
  private readonly logger: BrokerLogger;
  /** The leader's URL. Null during an election. */
  private leaderUrl: string | null;
  private waiting: Waiting[];
  private running: Promise<void> | null;
  private isClosed: boolean;

  /**
   * Creates the election without joining it. `client` must not be shared: a JoinGroup request waits for the other
   * members, and blocks later requests on its connection.
   */
  constructor(client: Client, groupId: string, address: RegistryAddress, logger: BrokerLogger) {
    this.groupId = groupId;
    this.client = client;
    this.ownUrl = urlOf(address);
    const identity: Identity = { version: FORMAT_VERSION, ...address, master_eligibility: true };
    const protocol = {
      type: 'sr',
      name: 'v0',
      metadata: () => Buffer.from(JSON.stringify(identity)),
      assign: async (joined: JoinGroupResponse) => assign(joined),
    };
    // Static membership lets a restarted registry take its old place without waiting for the session timeout.
    const groupInstanceId = `odradek-${address.host}-${address.port}`;
    this.session = new GroupSession(client, {
      groupId,
      protocol,
      groupInstanceId,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
    });
    this.logger = logger;
    this.leaderUrl = null;
    this.waiting = [];
    this.running = null;
    this.isClosed = false;
  }

  /**
   * Joins the election group in the background, if it has not joined yet. `findLeader` calls this on demand, so a
   * registry instance that only serves reads need not join.
   */
  start(): void {
    this.running ??= this.run();
  }

  /** Returns the leader's URL, or null if none is known within the timeout. */
  findLeader(timeoutMs: number): Promise<string | null> {
    this.start();
    if (this.leaderUrl !== null || this.isClosed) return Promise.resolve(this.leaderUrl);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.waiting = this.waiting.filter((it) => it.timer !== timer);
        resolve(null);
      }, timeoutMs);
      this.waiting.push({ resolve, timer });
    });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.setLeader(null);
    try {
      // Send LeaveGroup only if no rejoin is in progress, because it would queue behind the pending JoinGroup.
      if (!this.session.mustRejoin) await this.session.leave('the registry is shutting down');
    } catch {
      // If the coordinator is unreachable, the session timeout removes this member.
    }
    this.session.reconnect();
    await this.client.close();
    await this.running;
  }

  /** Has its own retries, because it survives every error and runs until `close`. */
  private async run(): Promise<void> {
    let problem = '';
    while (!this.isClosed) {
      try {
        const assignment = await this.session.join();
        if (this.isClosed) return;
        this.setLeader(readLeaderUrl(assignment));
        problem = '';
        await this.session.untilLost();
      } catch (error) {
        if (this.isClosed) return;
        const { message } = error as Error;
        if (message !== problem)
          this.logger.warn(`the schema registry leader election failed, retrying: ${message}`);
        problem = message;
        this.session.reconnect();
        await sleep(RETRY_BACKOFF_MS);
      }
      this.setLeader(null);
    }
  }

  private setLeader(url: string | null): void {
    if (url !== null && url !== this.leaderUrl) {
      this.logger.info(`the schema registry at ${url} is the leader`, {
        isThisOne: url === this.ownUrl,
      });
    }
    this.leaderUrl = url;
    if (url === null && !this.isClosed) return;
    for (const { resolve, timer } of this.waiting.splice(0)) {
      clearTimeout(timer);
      resolve(url);
    }
  }
}

export function urlOf({ scheme, host, port }: RegistryAddress): string {
  return `${scheme}://${hostAndPortText(host, port)}`;
}

/** Chooses the leader. All members receive the same assignment. */
function assign({ members }: JoinGroupResponse): { memberId: string; assignment: Buffer }[] {
  const candidates = members
    .map(({ memberId, metadata }) => ({ memberId, identity: readIdentity(metadata) }))
    .filter(({ identity }) => identity.master_eligibility)
    .sort((a, b) => (urlOf(a.identity) < urlOf(b.identity) ? -1 : 1));
  const [writer] = candidates;
  const text = JSON.stringify({
    version: FORMAT_VERSION,
    error: 0,
    nodes: candidates.map(({ identity }) => identity),
    ...(writer !== undefined && { master: writer.memberId, master_identity: writer.identity }),
  });
  return members.map(({ memberId }) => ({ memberId, assignment: Buffer.from(text) }));
}

/** Returns the leader's URL from an assignment, or null if no member is eligible. */
function readLeaderUrl(assignment: Buffer): string | null {
  if (assignment.length === 0) return null;
  const { master_identity: identity } = JSON.parse(assignment.toString()) as {
    readonly master_identity?: Identity;
  };
  return identity === undefined ? null : urlOf({ ...identity, scheme: identity.scheme ?? 'http' });
}

function readIdentity(metadata: Buffer): Identity {
  const identity = JSON.parse(metadata.toString()) as Identity;
  return { ...identity, scheme: identity.scheme ?? 'http' };
}
