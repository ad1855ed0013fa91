/**
 * Registers this controller with the active controller (ControllerRegistrationManager) whenever the image lacks this
 * incarnation, so that brokers and tools know which features it supports.
 */
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type ControllerRegistrationResponse,
  controllerRegistration,
} from '../../protocol/generated/controller-registration.ts';
import { supportedFeatures } from '../core/metadata/features.ts';
import type { EndPoint } from '../core/metadata/image.ts';
import type { TicketOpener } from '../node/internal-tickets.ts';
import type { NodeView } from '../node/node-view.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { ControllerChannel, ControllerReply } from './controller-channel.ts';

/** Routes the active controller's response to `onRegistered`. */
export type RegistrarFollowUp = { readonly kind: 'controllerRegistered' };

const RETRY_BACKOFF_MS = 100;
const TIMEOUT_MS = 60_000;

export class ControllerRegistrar {
  private readonly node: NodeView;
  private readonly channel: ControllerChannel;
  private readonly tickets: TicketOpener<RegistrarFollowUp>;
  private readonly incarnationId: Uuid;
  private readonly endPoints: readonly EndPoint[];
  private isInFlight: boolean;
  private nextActionAtMs: number;

  constructor(
    node: NodeView,
    channel: ControllerChannel,
    tickets: TicketOpener<RegistrarFollowUp>,
    incarnationId: Uuid,
    endPoints: readonly EndPoint[],
  ) {
    this.node = node;
    this.channel = channel;
    this.tickets = tickets;
    this.incarnationId = incarnationId;
    this.endPoints = endPoints;
    this.isInFlight = false;
    this.nextActionAtMs = node.nowMs;
  }

  nextDeadlineMs(): number {
    return this.isInFlight || this.isRegistered ? Infinity : this.nextActionAtMs;
  }

  onDeadlines(nowMs: number): void {
    if (this.nextDeadlineMs() > nowMs) return;
    this.isInFlight = true;
    const request = {
      controllerId: this.node.nodeId,
      incarnationId: this.incarnationId,
      zkMigrationReady: false,
      listeners: this.endPoints.map((endPoint) => ({ ...endPoint })),
      features: supportedFeatures(this.node.config.kafkaRelease).map((feature) => ({ ...feature })),
    };
    const ticket = this.tickets.open(NO_TICKET, { kind: 'controllerRegistered' });
    this.channel.send(ticket, controllerRegistration, request, TIMEOUT_MS);
  }

  onRegistered(reply: ControllerReply): void {
    this.isInFlight = false;
    const response = reply as ControllerRegistrationResponse | null;
    // After a successful registration, wait longer before a retry, so that its record can reach the metadata image.
    const isDone = response?.errorCode === ErrorCode.NONE;
    this.nextActionAtMs = this.node.nowMs + (isDone ? TIMEOUT_MS : RETRY_BACKOFF_MS);
  }

  private get isRegistered(): boolean {
    const { image, nodeId } = this.node;
    return image.controllers.get(nodeId)?.incarnationId === this.incarnationId;
  }
}
