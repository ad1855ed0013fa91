/** The errors that the client throws. Every one of them is a `KafkaError`. */
import { UserError } from '../base/user-error.ts';
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.ts';
import { errorText } from './error-text.ts';

export type KafkaErrorOptions = {
  readonly code?: number | null;
  readonly retriable?: boolean;
  readonly cause?: unknown;
};

export class KafkaError extends UserError {
  /** The error code of the broker's response, or null if the failure is local, such as a lost connection. */
  readonly code: number | null;
  /** The same value as `code`, under the name that users of `odradek/testing` read. */
  readonly errorCode: number | null;
  /** Whether the same call may succeed later. */
  readonly retriable: boolean;

  constructor(message: string, { code = null, retriable = false, cause }: KafkaErrorOptions = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'KafkaError';
    this.code = code;
    this.errorCode = code;
    this.retriable = retriable;
  }
}

/** A retriable failure: a broker, leader or coordinator is not available at the moment. */
export class UnavailableError extends KafkaError {
  constructor(message: string, code: number | null = null, cause?: unknown) {
    super(message, { code, retriable: true, cause });
  }
}

/** The peer has closed a connection. */
export class ConnectionClosedError extends UnavailableError {
  /** Whether the peer had responded only to ApiVersions, as a listener does for a client that has not authenticated. */
  readonly mayNeedAuthentication: boolean;

  constructor(message: string, mayNeedAuthentication: boolean) {
    super(message);
    this.mayNeedAuthentication = mayNeedAuthentication;
  }
}

/** A socket could not be opened. */
export class UnreachableError extends UnavailableError {
  private readonly address: string;
  private readonly reason: string;

  constructor(address: string, reason: string) {
    super(`cannot connect to ${address}: is a broker running? (${reason})`);
    this.address = address;
    this.reason = reason;
  }

  /** Returns the error for an address that comes from the cluster's metadata. */
  advertisedBy(brokerId: number): UnavailableError {
    return new UnavailableError(
      `cannot connect to ${this.address}, which broker ${brokerId} advertises: ` +
        `its advertised.listeners cannot be reached from here, or it has stopped (${this.reason})`,
    );
  }
}

/** A broker listed in the metadata is unreachable, or disconnected before it responded. */
export class LostBrokerError extends UnavailableError {
  /** Whether the request was sent before the connection failed. If so, the broker may have executed it. */
  readonly wasSent: boolean;

  constructor(cause: UnavailableError, wasSent: boolean) {
    super(cause.message, cause.code, cause);
    this.wasSent = wasSent;
  }
}

/** A broker rejected the request, and a retry would not help. */
export class RefusedError extends KafkaError {
  declare readonly code: number;

  constructor(message: string, code: number) {
    super(message, { code });
  }
}

export class MissingTopicError extends RefusedError {
  readonly topic: string;

  constructor(topic: string) {
    super(`topic ${topic} does not exist`, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    this.topic = topic;
  }
}

/** A connection property is invalid, or what it names cannot be used. */
export class PropertyError extends KafkaError {
  readonly key: string;

  /** `message` must name the property. */
  constructor(key: string, message: string, options?: KafkaErrorOptions) {
    super(message, options);
    this.key = key;
  }
}

export function propertyError(
  key: string,
  why: string,
  options?: KafkaErrorOptions,
): PropertyError {
  return new PropertyError(key, `${key}: ${why}`, options);
}

export function isMissingTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Returns the error for a response's error code. `what` names the operation, and `message` is the broker's. */
export function responseError(
  what: string,
  code: number,
  message: string | null = null,
): KafkaError {
  const why =
    message === null || message === '' ? errorText(code) : `${message} (${errorName(code)})`;
  const text = `${what}: ${why}`;
  return isRetriable(code) ? new UnavailableError(text, code) : new RefusedError(text, code);
}

/** Throws `responseError` unless the code is NONE. */
export function checkResponse(what: string, code: number, message: string | null = null): void {
  if (code !== ErrorCode.NONE) throw responseError(what, code, message);
}

/** The broker rejected the credentials. */
export class LoginRefusedError extends KafkaError {}
