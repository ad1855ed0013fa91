/** What each of Odradek's own configs does, as Markdown for `docs/reference/configs.md`. */
export const OWN_CONFIG_EFFECTS: Readonly<Record<string, string>> = {
  'odradek.admin.listener':
    'The `host:port` of the [admin server](../operating/monitoring.md). It has no authentication, so keep it on 127.0.0.1 or a private network',
  'odradek.broker.disconnect.timeout.ms':
    'On controllers: how long a broker that has lost its connection may stay silent before it is [fenced](../operating/clusters.md#failover-and-controlled-shutdown); at least 1000',
  'odradek.client.metrics':
    'Collects [metrics from clients](../operating/monitoring.md#client-metrics-kip-714). Dynamic',
  'odradek.cluster.id':
    'The id of a new cluster, which is otherwise random. Together with `controller.quorum.voters`, it lets nodes format their own directories',
  'odradek.console': 'Serves the [web console](../operating/console.md) on the admin server',
  'odradek.console.registry':
    'The URL of a schema registry for the console, if that registry stores its schemas in another cluster. The URL may include a user name and password',
  'odradek.flush.before.ack':
    'Acknowledges a record only after [fsync](../operating/durability.md#acknowledgements-and-fsync). Requests that wait at the same time share one fsync',
  'odradek.group.evict.on.disconnect':
    'Removes a member from its classic group when its connection closes. Dynamic, for members that join after the change',
  'odradek.ipv6.loopback':
    'A client listener on `127.0.0.1` also listens on `::1`, if its port is free there. It is on unless `--host` or `listeners` is set',
  'odradek.key.schema.validation':
    'A topic config that [validates the schema](../operating/schema-registry.md#broker-side-schema-validation) of each key',
  'odradek.lock.timeout.ms':
    'How long startup waits for a [log directory](../operating/durability.md#log-directory-lock) that a broker in another container or on another host still uses',
  'odradek.memory': 'Keeps all data in memory',
  'odradek.schema.registry.acls':
    "The registry in the broker's process [authorizes changes by topic ACLs](../operating/security.md#authorization)",
  'odradek.scram.for.plain.users':
    'Lets the [users of SASL/PLAIN](../operating/security.md#sasl-mechanisms) also authenticate with SCRAM',
  'odradek.service.heap.megabytes':
    "The heap limit of each [service's worker thread](../internals/services.md#services-in-worker-threads). Node's `--max-old-space-size` overrides it",
  'odradek.strict': 'Enables [strict mode](compatibility.md#strict-mode), as `--strict` does',
  'odradek.tail.bytes':
    'The size of the [tail cache](../operating/configuration.md#tail-cache); at least 1048576',
  'odradek.value.schema.validation':
    'A topic config that [validates the schema](../operating/schema-registry.md#broker-side-schema-validation) of each value',
};
