/**
 * This broker's membership in the cluster (BrokerLifecycleManager). The broker registers with the active controller,
 * sends heartbeats, is unfenced once it has caught up with the metadata log, and requests a controlled shutdown before
 * it exits. The controller's decisions come back through the metadata log.
 */
import { assert } from '../../base/assert.ts';
import { HaltError } from '../../base/halt.ts';
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { SecurityProtocol } from '../../protocol/config/endpoints.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { BrokerHeartbeatResponse } from '../../protocol/generated/broker-heartbeat.ts';
import {
  type BrokerRegistrationResponse,
  brokerRegistration,
} from '../../protocol/generated/broker-registration.ts';
import { type LogEndReport, reportingHeartbeat } from '../../protocol/log-end-reports.ts';
import { LOG_END_REPORTS_FEATURE } from '../core/controller/partitions/log-ends.ts';
import { CASE_INSENSITIVE_FEATURE } from '../core/controller/topics/case-collisions.ts';
import { MetadataVersion, supportedFeatures } from '../core/metadata/features.ts';
import { type EndPoint, metadataVersionOf } from '../core/metadata/image.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { TicketOpener } from '../node/internal-tickets.ts';
import type { NodeView } from '../node/node-view.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { ControllerChannel, ControllerReply } from './controller-channel.ts';

/** Routes the controller's response to `onRegistered` or `onHeartbeat`. */
export type LifecycleFollowUp =
  | { readonly kind: 'brokerRegistered' }
  | { readonly kind: 'brokerHeartbeat' };

/** What this broker reports to the controller when it registers. */
export type BrokerIdentity = {
  readonly clusterId: string;
  readonly incarnationId: Uuid;
  readonly endPoints: readonly EndPoint[];
  /** The broker epoch of the last clean shutdown, or -1 if there was none. */
  readonly previousBrokerEpoch: number;
  /** The earlier broker epochs since which the log directories have lost no write. */
  readonly intactEpochs: readonly number[];
};

export type LifecyclePhase =
  /** The broker is not registered, or the controller no longer knows its registration. */
  | 'starting'
  /** The broker is registered but not yet unfenced. */
  | 'fenced'
  | 'running'
  /** The broker has requested a controlled shutdown. */
  | 'stopping'
  /** The controller approved the shutdown, or did not respond in time. */
  | 'stopped';

/** The delay between registration attempts, and after a failed heartbeat. */
const RETRY_BACKOFF_MS = 100;
/**
 * The number of election timeouts for which controlled shutdown waits for a controller to respond. Two timeouts leave
 * time for one failed and one successful election.
 */
const SHUTDOWN_ELECTION_TIMEOUTS = 2;
/** Bounds the lock file of a broker in a crash loop. */
const INTACT_EPOCHS_MAX = 32;

export class BrokerLifecycle {
  phase: LifecyclePhase;
  /** The epoch of this broker's registration, or -1 before the first one. */
  brokerEpoch: number;
  /** `BrokerIdentity.intactEpochs`, followed by the epochs of this process. */
  intactEpochs: readonly number[];
  /** Whether controlled shutdown timed out. In that case the node exits without waiting for a new quorum leader. */
  hasGivenUp: boolean;
  /** When the controller approved the controlled shutdown. */
  approvedAtMs: number = -Infinity;
  /** Whether the last heartbeat timed out. An election alone does not last that long. */
  isControllerSilent: boolean;
  private readonly node: NodeView;
  private readonly logs: LogManager;
  private readonly channel: ControllerChannel;
  private readonly tickets: TicketOpener<LifecycleFollowUp>;
  private readonly identity: BrokerIdentity;
  private readonly registerDeadlineMs: number;
  private isInFlight: boolean;
  private nextActionAtMs: number;
  private stopDeadlineMs: number;
  private shutdownDeadlineMs: number;
  /** Whether the next heartbeat is sent without waiting for the heartbeat interval. */
  private isHeartbeatUrgent: boolean;
  /**
   * The deadline for reporting a failed log directory to the controller; the broker halts if it passes. Infinity if
   * there is nothing to report.
   */
  private offlineDeadlineMs: number;
  /** The number of offline directories that the heartbeat in flight reports. */
  private offlineSentCount: number;
  /** The ids of the cordoned directories (`cordoned.log.dirs`) as of the last heartbeat, joined with commas. */
  private reportedCordoned: string;
  /** The epochs of the other brokers that were seen in controlled shutdown, by broker id. */
  private readonly seenShutdowns: Map<number, number>;
  /** The endpoints of the registration in flight, and those that the controller has accepted. */
  private sentEndPoints: readonly EndPoint[];
  private registeredEndPoints: readonly EndPoint[];
  /** Whether the last request was a heartbeat. Amended registrations alternate with heartbeats, and cannot starve them. */
  private hasHeartbeatLast: boolean;
  private registrationFailure: string;
  private heartbeatFailure: string;
  private logEnds: readonly LogEndReport[] = [];
  /** Set from `requestFencing` until the controller has responded to a heartbeat with that request. */
  private wantsFencing = false;
  private hasSentFencing = false;

  constructor(
    node: NodeView,
    logs: LogManager,
    channel: ControllerChannel,
    tickets: TicketOpener<LifecycleFollowUp>,
    identity: BrokerIdentity,
  ) {
    this.phase = 'starting';
    this.brokerEpoch = -1;
    this.intactEpochs = identity.intactEpochs;
    this.node = node;
    this.logs = logs;
    this.channel = channel;
    this.tickets = tickets;
    this.identity = identity;
    this.registerDeadlineMs =
      node.nowMs + node.config.int('initial.broker.registration.timeout.ms');
    this.isInFlight = false;
    this.nextActionAtMs = node.nowMs;
    this.stopDeadlineMs = Infinity;
    this.shutdownDeadlineMs = Infinity;
    this.isHeartbeatUrgent = false;
    this.offlineDeadlineMs = Infinity;
    this.offlineSentCount = 0;
    this.reportedCordoned = '';
    this.seenShutdowns = new Map();
    this.hasGivenUp = false;
    this.isControllerSilent = false;
    this.sentEndPoints = identity.endPoints;
    this.registeredEndPoints = identity.endPoints;
    this.hasHeartbeatLast = false;
    this.registrationFailure = '';
    this.heartbeatFailure = '';
  }

  nextDeadlineMs(): number {
    if (this.phase === 'stopped') return Infinity;
    const deadlineMs = Math.min(this.stopDeadlineMs, this.offlineDeadlineMs);
    return this.isInFlight ? deadlineMs : Math.min(this.nextActionAtMs, deadlineMs);
  }

  onDeadlines(nowMs: number): void {
    if (this.phase === 'stopped') return;
    if (nowMs >= this.stopDeadlineMs) {
      this.node.logger.warn(
        'controlled shutdown timed out waiting for the controller; shutting down anyway',
      );
      this.phase = 'stopped';
      this.hasGivenUp = true;
      return;
    }
    if (nowMs >= this.offlineDeadlineMs) {
      throw new HaltError(
        'could not report a failed log directory to the controller within log.dir.failure.timeout.ms',
      );
    }
    if (this.isInFlight || this.nextActionAtMs > nowMs) return;
    this.act();
  }

  /**
   * Handles a failed log directory. A running broker reports it in an immediate heartbeat, because its partitions are
   * unavailable until the controller knows. The broker halts if it cannot report the failure within
   * `log.dir.failure.timeout.ms`.
   */
  onDirectoryFailed(): void {
    const { nowMs, config } = this.node;
    const deadlineMs = nowMs + config.long('log.dir.failure.timeout.ms');
    this.offlineDeadlineMs = Math.min(this.offlineDeadlineMs, deadlineMs);
    if (this.phase !== 'running') return;
    this.isHeartbeatUrgent = true;
    if (!this.isInFlight) this.act();
  }

  /**
   * Sets the reports on leaderless partitions. They are sent at once, because an election may wait for them, and with
   * every later heartbeat, because a new controller does not have them.
   */
  reportLogEnds(reports: readonly LogEndReport[]): void {
    this.logEnds = reports;
    if (reports.length === 0) return;
    this.isHeartbeatUrgent = true;
    this.nextActionAtMs = this.node.nowMs;
  }

  /**
   * Asks the controller to fence this broker, which moves the leadership of all its partitions to other members of
   * their ISRs. The heartbeat after that unfences it.
   */
  requestFencing(): void {
    if (this.phase !== 'running') return;
    this.wantsFencing = true;
    this.isHeartbeatUrgent = true;
    this.nextActionAtMs = this.node.nowMs;
  }

  /** Stops without a controlled shutdown, as when the whole cluster shuts down. */
  skipControlledShutdown(): void {
    this.phase = 'stopped';
  }

  /**
   * Asks the controller to move leadership away. `phase` becomes 'stopped' when that is done, at the deadline, or when
   * no controller has responded for as long as an election may take.
   */
  beginControlledShutdown(deadlineMs: number): void {
    if (this.phase === 'stopping' || this.phase === 'stopped') return;
    this.shutdownDeadlineMs = deadlineMs;
    this.awaitController();
    if (this.phase === 'starting') {
      this.phase = 'stopped';
      return;
    }
    this.phase = 'stopping';
    this.nextActionAtMs = this.node.nowMs;
    if (!this.isInFlight) this.act();
  }

  /**
   * Handles a new metadata image. It sends a heartbeat early if this broker can now be unfenced, if its cordoned
   * directories or its listeners have changed, or if another broker has entered controlled shutdown.
   */
  onImage(): void {
    const isWaiting = this.phase === 'fenced' && !this.isInFlight;
    if (isWaiting && this.isRegistrationApplied) this.act();
    if (this.phase !== 'running') return;
    const hasNewCordoned =
      cordonedDirectoryIds(this.logs.directories).join() !== this.reportedCordoned;
    if (!this.detectNewShutdown() && !hasNewCordoned && !this.hasNewEndPoints) return;
    this.isHeartbeatUrgent = true;
    if (!this.isInFlight) this.act();
  }

  /**
   * Returns whether another broker has entered controlled shutdown since the last call. That broker cannot exit until
   * every broker's heartbeat confirms the new partition leaders.
   */
  private detectNewShutdown(): boolean {
    const { image, nodeId } = this.node;
    let isNews = false;
    for (const { brokerId, brokerEpoch, inControlledShutdown } of image.brokers.values()) {
      if (!inControlledShutdown || brokerId === nodeId) continue;
      if (this.seenShutdowns.get(brokerId) === brokerEpoch) continue;
      this.seenShutdowns.set(brokerId, brokerEpoch);
      isNews = true;
    }
    return isNews;
  }

  onRegistered(reply: ControllerReply): void {
    this.isInFlight = false;
    // Ignore a registration response after shutdown: a heartbeat would only unfence a broker that is about to exit.
    if (this.phase === 'stopped') return;
    const response = reply as BrokerRegistrationResponse | null;
    const { node } = this;
    if (response?.errorCode === ErrorCode.NONE) {
      if (response.brokerEpoch !== this.brokerEpoch)
        this.intactEpochs = [...this.intactEpochs, response.brokerEpoch].slice(-INTACT_EPOCHS_MAX);
      this.brokerEpoch = response.brokerEpoch;
      this.registeredEndPoints = this.sentEndPoints;
      if (this.phase === 'starting') this.phase = 'fenced';
      node.logger.info(`Registered broker ${node.nodeId}`, { brokerEpoch: this.brokerEpoch });
      this.nextActionAtMs = node.nowMs;
      this.act();
      return;
    }
    const why = response === null ? 'the request timed out' : errorName(response.errorCode);
    // A request that timed out may still take effect, so the registered endpoints are now unknown.
    this.registeredEndPoints = [];
    if (this.phase === 'starting' && node.nowMs >= this.registerDeadlineMs) {
      throw new HaltError(
        `could not register with the controller within initial.broker.registration.timeout.ms: ${why}`,
      );
    }
    // A restarted broker is rejected until its previous session expires, so each reason is logged only once.
    if (why !== this.registrationFailure) {
      node.logger.warn(`broker registration failed, retrying: ${why}`);
    }
    this.registrationFailure = why;
    this.nextActionAtMs = node.nowMs + RETRY_BACKOFF_MS;
  }

  onHeartbeat(reply: ControllerReply): void {
    this.isInFlight = false;
    if (this.phase === 'stopped') return;
    const { node } = this;
    const response = reply as BrokerHeartbeatResponse | null;
    this.isControllerSilent = response === null;
    if (response === null || response.errorCode !== ErrorCode.NONE) {
      const why = response === null ? 'the request timed out' : errorName(response.errorCode);
      // An unregistered broker gets the same error until it restarts, so each reason is logged only once.
      if (why !== this.heartbeatFailure)
        node.logger.warn(`heartbeat to the controller failed: ${why}`);
      this.heartbeatFailure = why;
      this.nextActionAtMs = node.nowMs + RETRY_BACKOFF_MS;
      // The controller has dropped the registration, so this epoch is void and the broker must register again.
      if (response?.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED) {
        this.phase = this.phase === 'stopping' ? 'stopped' : 'starting';
      }
      return;
    }
    this.heartbeatFailure = '';
    if (this.offlineSentCount === offlineDirectoryIds(this.logs.directories).length) {
      this.offlineDeadlineMs = Infinity;
    }
    const intervalMs = node.config.int('broker.heartbeat.interval.ms');
    this.nextActionAtMs = node.nowMs + (this.isHeartbeatUrgent ? 0 : intervalMs);
    if (this.phase === 'stopping') {
      this.awaitController();
      if (response.shouldShutDown) {
        this.phase = 'stopped';
        this.approvedAtMs = node.nowMs;
      } else {
        this.nextActionAtMs = node.nowMs + RETRY_BACKOFF_MS;
      }
    } else if (this.phase === 'fenced') {
      if (!response.isFenced) this.phase = 'running';
      else this.nextActionAtMs = node.nowMs + RETRY_BACKOFF_MS;
    } else if (this.hasSentFencing) {
      if (!response.isFenced)
        node.logger.warn(
          'The controller has not fenced this broker, because that would start an unclean election.',
        );
      this.wantsFencing = false;
      this.nextActionAtMs = node.nowMs + RETRY_BACKOFF_MS;
    }
  }

  private awaitController(): void {
    const electionMs = this.node.config.int('controller.quorum.election.timeout.ms');
    const silentAtMs = this.node.nowMs + SHUTDOWN_ELECTION_TIMEOUTS * electionMs;
    this.stopDeadlineMs = Math.min(silentAtMs, this.shutdownDeadlineMs);
  }

  private get isRegistrationApplied(): boolean {
    const { image, nodeId } = this.node;
    return image.brokers.get(nodeId)?.brokerEpoch === this.brokerEpoch;
  }

  private act(): void {
    assert(!this.isInFlight, 'a lifecycle request to the controller is already in flight');
    this.isInFlight = true;
    const amends = this.phase === 'running' && this.hasHeartbeatLast && this.hasNewEndPoints;
    this.hasHeartbeatLast = this.phase !== 'starting' && !amends;
    if (this.hasHeartbeatLast) this.sendHeartbeat();
    else this.register();
  }

  /** The static endpoints, and those of the listeners that were added dynamically while `advertised.listeners` is unset. */
  private get endPoints(): readonly EndPoint[] {
    const { endPoints } = this.identity;
    const { config } = this.node;
    if (!config.dynamicForBroker.has('listeners')) return endPoints;
    const added = config.advertisedListeners
      .filter(({ name }) => !endPoints.some((it) => it.name === name))
      .map((it) => ({ ...it, securityProtocol: SecurityProtocol[it.securityProtocol] }));
    return added.length === 0 ? endPoints : [...endPoints, ...added];
  }

  private get hasNewEndPoints(): boolean {
    const { endPoints, registeredEndPoints } = this;
    return (
      endPoints !== registeredEndPoints &&
      JSON.stringify(endPoints) !== JSON.stringify(registeredEndPoints)
    );
  }

  private register(): void {
    const { node, logs, identity } = this;
    this.sentEndPoints = this.endPoints;
    const features = [...supportedFeatures(node.config.kafkaRelease)];
    if (logs.directories.some((it) => it.ignoresCase)) features.push(CASE_INSENSITIVE_FEATURE);
    if (!node.config.isStandalone) features.push(LOG_END_REPORTS_FEATURE);
    const request = {
      brokerId: node.nodeId,
      clusterId: identity.clusterId,
      incarnationId: identity.incarnationId,
      listeners: this.sentEndPoints.map((endPoint) => ({ ...endPoint })),
      features: features.map((feature) => ({ ...feature })),
      rack: node.config.nullableString('broker.rack'),
      isMigratingZkBroker: false,
      logDirs: logDirectoryIds(logs.directories),
      previousBrokerEpoch: identity.previousBrokerEpoch,
    };
    const timeoutMs =
      this.phase === 'starting'
        ? Math.max(1, this.registerDeadlineMs - node.nowMs)
        : node.config.int('broker.heartbeat.interval.ms');
    const ticket = this.tickets.open(NO_TICKET, { kind: 'brokerRegistered' });
    this.channel.send(ticket, brokerRegistration, request, timeoutMs);
  }

  private sendHeartbeat(): void {
    const { node, logs } = this;
    const { image } = node;
    const cordoned = cordonedDirectoryIds(logs.directories);
    this.isHeartbeatUrgent = false;
    const offlineLogDirs = offlineDirectoryIds(logs.directories);
    this.offlineSentCount = offlineLogDirs.length;
    this.reportedCordoned = cordoned.join();
    this.hasSentFencing = this.phase === 'running' && this.wantsFencing;
    const request = {
      brokerId: node.nodeId,
      brokerEpoch: this.brokerEpoch,
      currentMetadataOffset: image.metadataOffset,
      wantFence: (this.phase === 'fenced' && !this.isRegistrationApplied) || this.hasSentFencing,
      wantShutDown: this.phase === 'stopping',
      offlineLogDirs,
      cordonedLogDirs:
        this.isRegistrationApplied && metadataVersionOf(image) >= MetadataVersion.CORDONED_LOG_DIRS
          ? cordoned
          : null,
      logEnds: this.logEnds,
    };
    const timeoutMs = node.config.int('broker.session.timeout.ms');
    const ticket = this.tickets.open(NO_TICKET, { kind: 'brokerHeartbeat' });
    this.channel.send(ticket, reportingHeartbeat, request, timeoutMs);
  }
}

/** Returns the ids of the cordoned directories, which get no new partitions (KIP-1066). */
function cordonedDirectoryIds(directories: readonly LogDirectory[]): Uuid[] {
  return directories
    .filter(({ isForTopics, isCordoned }) => isForTopics && isCordoned)
    .map(({ directoryId }) => directoryId)
    .sort();
}

/**
 * Returns the sorted ids of the log directories for topic data, for the broker's registration. Directories that failed
 * after startup are included; heartbeats report those failures.
 */
function logDirectoryIds(directories: readonly LogDirectory[]): Uuid[] {
  return directories
    .filter(({ isForTopics, directoryId }) => isForTopics && directoryId !== ZERO_UUID)
    .map(({ directoryId }) => directoryId)
    .sort();
}

/**
 * Returns the ids of the log directories that failed after startup. A directory whose id could not be read is omitted,
 * because it was never registered with the controller.
 */
function offlineDirectoryIds(directories: readonly LogDirectory[]): Uuid[] {
  return directories
    .filter(({ error, directoryId }) => error !== null && directoryId !== ZERO_UUID)
    .map(({ directoryId }) => directoryId);
}
