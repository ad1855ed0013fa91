/** The form of a route of the Connect REST API. */
import type { Request } from '../../http/fastify.ts';
import { queryValues } from '../../http/query.ts';
import type { ConnectorAdmin } from '../worker/herder/connector-admin.ts';
import type { Destination, Herder } from '../worker/herder/herder.ts';

export type Worker = {
  readonly herder: Herder;
  readonly admin: ConnectorAdmin;
  /** The scheme of the REST listener. */
  readonly scheme: 'http' | 'https';
  fetchClusterId(): Promise<string | null>;
};

export type Response = {
  /** Default: 200. */
  readonly status?: number;
  /** The body, as a value or as JSON text. Default: none. */
  readonly json?: unknown;
  readonly jsonText?: string;
  /** The name of a connector that the request has created. */
  readonly createdName?: string;
};

export type Route = {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Whether every authenticated caller may use the route. Default: the caller needs an ACL. */
  readonly isPublic?: boolean;
  /** Returns the worker that must handle the request. Default: the one that received it. */
  destination?(worker: Worker, request: Request): Destination | Promise<Destination>;
  handle(worker: Worker, request: Request): Response | Promise<Response>;
};

export function leaderDestination({ herder }: Worker): Destination {
  return herder.findLeader();
}

/** Parses a query parameter as Java does: every value but `true` is false. */
export function queryFlag(request: Request, name: string, fallback: boolean = false): boolean {
  const [text] = queryValues(request, name);
  return text === undefined ? fallback : text.toLowerCase() === 'true';
}
