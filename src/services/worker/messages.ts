/** The messages between the broker's thread and the worker thread of a service. All of them are structured-cloneable. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http';
import type { MessagePort } from 'node:worker_threads';

/** The name of a service that runs in a worker thread. `src/service-worker.ts` maps each name to the service's code. */
export type ServiceName =
  | 'connect'
  | 'connect-check'
  | 'console'
  | 'rest'
  | 'schema-registry'
  | 'testing';

/** Functions that a service may call. They run in the broker's thread, so they must be quick. */
export type HostCalls = { readonly [name: string]: (...args: never[]) => Promise<unknown> };

export type WorkerData = { readonly name: ServiceName; readonly settings: unknown };

/** A message that streams the request or response body of one HTTP exchange between the two threads. */
export type StreamMessage = { readonly id: number } & (
  | { readonly kind: 'data'; readonly bytes: ArrayBuffer }
  | { readonly kind: 'end' }
  /** Flow control: the reader has consumed `sizeBytes` bytes, so the writer may send that many more. */
  | { readonly kind: 'credit'; readonly sizeBytes: number }
  /** The exchange was aborted: the HTTP client disconnected, or the service destroyed its response. */
  | { readonly kind: 'reset' }
);

export type RequestHead = {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /** Whether the request arrived over TLS. */
  readonly encrypted: boolean;
};

export type ToWorker =
  | StreamMessage
  | { readonly kind: 'request'; readonly id: number; readonly head: RequestHead }
  | { readonly kind: 'return'; readonly callId: number; readonly value: unknown }
  | { readonly kind: 'throw'; readonly callId: number; readonly message: string }
  /** Tells the worker to open the service without waiting for a request. It responds with `opened`. */
  | { readonly kind: 'open' }
  /** Tells an idle thread to load the service's code. */
  | { readonly kind: 'preload' }
  /** Tells the worker to close the service's HTTP app, unless that has `forgetCached`. The next request opens a new one. */
  | { readonly kind: 'reopen' }
  /** Checks that the worker's event loop is running. It responds with `pong`. */
  | { readonly kind: 'ping' }
  /** Tells the worker to run a new instance of its service, whose messages use `port` (`thread-reuse.ts`). */
  | { readonly kind: 'assign'; readonly settings: unknown; readonly port: MessagePort }
  | { readonly kind: 'close' };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type FromWorker =
  | StreamMessage
  | {
      readonly kind: 'response';
      readonly id: number;
      readonly status: number;
      readonly headers: OutgoingHttpHeaders;
      /** Whether the headers must be sent to the HTTP client at once, because the body follows later. */
      readonly isFlushed: boolean;
    }
  /** The response to `open`. `failure` is the error message, or null if the service is open. */
  | { readonly kind: 'opened'; readonly failure: string | null }
  /** The service could not be opened for this request. The next request tries again. */
  | { readonly kind: 'unopened'; readonly id: number; readonly message: string }
  | {
      readonly kind: 'call';
      readonly callId: number;
      readonly name: string;
      readonly args: readonly unknown[];
    }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly message: string;
      readonly fields: object | undefined;
    }
  | { readonly kind: 'pong' }
  | { readonly kind: 'closed' };

/** Why the thread or the process of a service has ended. */
export type RunnerFailure = {
  readonly cause: string;
  readonly stack?: string | undefined;
  readonly isOutOfHeap?: boolean;
  /** The size of a process that has exceeded its share of a container's memory. */
  readonly residentBytes?: number;
  /** The activity that has caused the failure, if the process traced them (`platform/process/activity-trace.ts`). */
  readonly activity?: string | null;
};

/** What the main thread of a service's process sends to its parent. The first message to it has its `RunnerOptions`. */
export type FromSupervisor =
  | FromWorker
  | { readonly kind: 'failed'; readonly failure: RunnerFailure };

export type Post<Message> = (message: Message, transfer?: ArrayBuffer[]) => void;
