/**
 * The codecs for one side of an API. `generated/` has two per API, such as `heartbeatApi` for the server, which reads
 * requests and writes responses, and `heartbeat` for the client. They are separate so that a bundle includes only the
 * side it uses.
 */
import type { ApiKey, ApiName } from './generated/api-keys.ts';
import type { WireReader } from './wire-reader.ts';
import type { WireWriter } from './wire-writer.ts';

export type Api<Incoming, Outgoing> = {
  readonly key: ApiKey;
  readonly name: ApiName;
  readonly minVersion: number;
  readonly maxVersion: number;
  read(reader: WireReader, version: number): Incoming;
  write(writer: WireWriter, message: Outgoing, version: number): void;
};

/** The server side of an API that brokers forward to the active controller (KIP-590). */
export type Forwardable = {
  /** The first version whose response begins with `throttleTimeMs`, or Infinity if none does. */
  readonly throttleTimeFirstSince: number;
};

/** The server side of a controller API whose response has a top-level error code. */
export type WithErrorResponse<Response> = {
  /** Returns a response with this error, in which every other field has its default value. */
  readonly errorResponse: (error: { errorCode: number; errorMessage: string | null }) => Response;
};
