/**
 * DescribeDiagnostics, the only API that Apache Kafka does not have. It returns what one broker knows about its
 * clients, groups, transactions and partitions, so that `odradek why` and the console can explain a whole cluster.
 *
 * It is a Kafka request, and not a call between admin servers, so that every broker authenticates the caller and applies
 * its own ACLs. Brokers advertise it only to `DIAGNOSTICS_CLIENT_ID`, so other clients see exactly Apache Kafka's APIs.
 */
import type { Api } from './api.ts';
import type { ApiKey, ApiName } from './api-keys.ts';

export const DIAGNOSTICS_CLIENT_ID = 'odradek-diagnostics';
/** Far above Apache Kafka's keys, and the ranges that Confluent (10000) and Redpanda (15000) use. */
export const DIAGNOSTICS_API_KEY = 20_000;

/** The first item of a page: the section of the facts, and the name within it. */
export type DiagnosticsRequest = { readonly section: number; readonly from: string };

export type DiagnosticsResponse = {
  readonly errorCode: number;
  /** One page of facts as JSON (`FactsPage` in broker/core/why). Fields may be added without a new version. */
  readonly page: Buffer;
};

/** Requests `{ services: AnnouncedServices }` instead of facts. */
export const SERVICES_PAGE: DiagnosticsRequest = { section: 100, from: '' };

/** The HTTP services that were started with a broker, as its own machine reaches them. */
export type AnnouncedUrls = {
  readonly [name in 'schemaRegistryUrl' | 'connectUrl' | 'restUrl' | 'adminUrl']?: string | null;
};

export type AnnouncedServices = AnnouncedUrls & {
  /** The ports that the broker has bound. A client that has reached it on another port is behind a port mapping. */
  readonly brokerPorts: readonly number[];
};

const IDENTITY = {
  key: DIAGNOSTICS_API_KEY as ApiKey,
  name: 'DescribeDiagnostics' as ApiName,
  minVersion: 0,
  maxVersion: 0,
};

export const describeDiagnosticsApi: Api<DiagnosticsRequest, DiagnosticsResponse> = {
  ...IDENTITY,
  read: (reader) => ({ section: reader.int8(), from: reader.string() }),
  write: (writer, { errorCode, page }) => {
    writer.int16(errorCode);
    writer.bytes(page);
  },
};

export const describeDiagnostics: Api<DiagnosticsResponse, DiagnosticsRequest> = {
  ...IDENTITY,
  read: (reader) => ({ errorCode: reader.int16(), page: reader.bytes() }),
  write: (writer, { section, from }) => {
    writer.int8(section);
    writer.string(from);
  },
};
