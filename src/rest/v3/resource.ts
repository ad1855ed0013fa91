/** The JSON form of every version 3 resource: a kind, links to itself and to related resources, and its fields. */

import type { Admin } from '../../client/admin/admin.ts';
import { statusText } from '../../http/service-app.ts';
import type { MetadataResponse } from '../../protocol/generated/metadata.ts';
import type { Caller } from '../callers.ts';
import { JsonList } from '../json-list.ts';
import type { RestReply, RestRequest } from '../rest-app.ts';
import { RestError } from '../rest-error.ts';

/** The arguments of a version 3 handler. The cluster id in the path has already been checked. */
export type HandlerContext = {
  readonly caller: Caller;
  readonly admin: Admin;
  readonly request: RestRequest;
  readonly reply: RestReply;
  readonly params: RestRequest['params'];
  readonly cluster: Cluster;
};

export type Related = { readonly related: string };

/** Names and values of a Confluent resource name: `kafka=…/topic=…/reassignment`. */
export type ResourceName = readonly (readonly [name: string, value: string | number | null])[];

export class Cluster {
  readonly clusterId: string;
  readonly metadata: MetadataResponse;
  private readonly root: string;

  constructor({ protocol, host }: RestRequest, metadata: MetadataResponse) {
    this.clusterId = metadata.clusterId ?? '';
    this.metadata = metadata;
    this.root = `${protocol}://${host}/v3/clusters`;
  }

  get clustersUrl(): string {
    return this.root;
  }

  url(...segments: readonly (string | number)[]): string {
    return [this.root, ...[this.clusterId, ...segments].map(encodeURIComponent)].join('/');
  }

  related(...segments: readonly (string | number)[]): Related {
    return { related: this.url(...segments) };
  }

  resource(kind: string, url: string, name: ResourceName, fields: object): object {
    const parts = [['kafka', this.clusterId] as const, ...name].map(([key, value]) => {
      return value === null ? key : `${key}=${encodeURIComponent(value)}`;
    });
    return {
      kind,
      metadata: { self: url, resource_name: `crn:///${parts.join('/')}` },
      cluster_id: this.clusterId,
      ...fields,
    };
  }
}

export function collection(kind: string, self: string, data: readonly object[]): object {
  return { kind, metadata: { self, next: null }, data };
}

/**
 * Like `collection`, but streams the response, for a list that grows with the cluster. `items` are consumed only as
 * fast as the HTTP client reads.
 */
export function streamedCollection<Item>(
  kind: string,
  self: string,
  items: Iterable<Item> | AsyncIterable<Item>,
  describe: (item: Item) => object,
): JsonList<Item> {
  return new JsonList({ kind, metadata: { self, next: null } }, items, describe);
}

export function notFound(text: string = statusText(404)): RestError {
  return new RestError(404, text);
}
