/**
 * Decides which services of a project get Odradek's image. A cluster is replaced as a whole or not at all, and the registry,
 * REST, Connect and set-up containers only together with their brokers, so that Odradek never writes to real Kafka.
 */
import { UserError } from '../../base/user-error.ts';
import type { ComposeProject } from '../compose/file/project.ts';
import { assignRoles, type PlannedService } from '../compose/roles.ts';
import { commandLines } from '../compose/script-commands.ts';
import { withImageDefaults } from '../compose/service-image.ts';
import { parseServers } from '../image/server-list.ts';
import { ZOOKEEPER_VARIABLES } from '../stack/services/service-settings.ts';
import {
  type Cluster,
  findClusters,
  findOutsidePeer,
  innerAddresses,
  isIndispensable,
  needsZookeeper,
  quorumVariables,
  withDependencies,
  zookeeperConnectOf,
} from './clusters.ts';
import type { ImageContents } from './program-check.ts';
import { planReplacement, type Replacement } from './replacement.ts';
import { componentOf, mentionsInFiles, names, type StackComponent } from './stack-components.ts';

export type ServicePlan = PlannedService & {
  /** Null for a service that does not belong to the Kafka stack. */
  readonly component: StackComponent | null;
  readonly replacement?: Replacement;
  /** Why a component of the Kafka stack keeps its image. */
  readonly keptBecause?: string;
};

type Outcomes = Map<PlannedService, Replacement | string>;

const BITNAMI_BROKERS = 'SCHEMA_REGISTRY_KAFKA_BROKERS';
const REGISTRY_BROKERS = 'SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS';
/** Debezium's image has connectors for these databases, and Odradek has none built in. */
const OTHER_DATABASE =
  /(?:^|\/|example-)(?:mongo(?:db)?|mssql|azure-sql-edge|oracle|db2|cassandra|informix|vitess)\b/;

/**
 * Plans the services of all profiles, because a command that names a service also starts one of an inactive profile.
 * `reasonsToKeep` has the services that keep their image because of what the daemon holds.
 */
export function planProject(
  project: ComposeProject,
  kept: readonly string[],
  contents: ImageContents,
  reasonsToKeep: ReadonlyMap<string, string> = new Map(),
): ServicePlan[] {
  const all = assignRoles(
    [...project.services, ...project.inactive].map(withImageDefaults),
    project,
  );
  const unknown = kept.find((name) => !all.some((it) => it.name === name));
  if (unknown !== undefined)
    throw new UserError(
      `there is no service ${unknown} to keep: the services are ${all.map(({ name }) => name).join(', ')}`,
    );
  const components = new Map(all.map((it) => [it, componentOf(it)]));
  const outcomes: Outcomes = new Map();
  for (const [service, component] of components) {
    if (component === null) continue;
    if (kept.includes(service.name)) outcomes.set(service, '--keep or ODRADEK_KEEP names it');
    else
      outcomes.set(
        service,
        reasonsToKeep.get(service.name) ?? planReplacement(service, component, contents),
      );
  }
  new StackPlan(all, components, outcomes).settle();
  return all.map((service) => {
    const outcome = outcomes.get(service);
    const decision =
      typeof outcome === 'string' ? { keptBecause: outcome } : outcome && { replacement: outcome };
    return { ...service, component: components.get(service)!, ...decision };
  });
}

/** Applies the rules that concern several services to the outcomes of the single ones. */
class StackPlan {
  private readonly all: readonly PlannedService[];
  private readonly components: ReadonlyMap<PlannedService, StackComponent | null>;
  private readonly outcomes: Outcomes;
  private readonly clusters: readonly Cluster[];

  constructor(
    all: readonly PlannedService[],
    components: StackPlan['components'],
    outcomes: Outcomes,
  ) {
    this.all = all;
    this.components = components;
    this.outcomes = outcomes;
    this.clusters = findClusters(this.withComponent('broker'), this.withComponent('zookeeper'));
  }

  settle(): void {
    const clients = this.withComponent('schema-registry', 'rest', 'connect', 'set-up');
    for (const it of this.withComponent('connect')) this.checkDatabases(it);
    for (const it of this.clusters) this.settleCluster(it);
    for (const it of clients) this.settleClient(it);
    for (const it of this.withComponent('zookeeper')) {
      const reason = this.findNeedFor(it);
      if (reason !== undefined) this.keep(it, reason);
    }
  }

  private withComponent(...components: StackComponent[]): PlannedService[] {
    return this.all.filter((it) =>
      components.some((component) => component === this.components.get(it)),
    );
  }

  private isReplaced(service: PlannedService): boolean {
    return typeof this.outcomes.get(service) === 'object';
  }

  private keep(service: PlannedService, reason: string): void {
    if (this.isReplaced(service)) this.outcomes.set(service, reason);
  }

  private addVariables(service: PlannedService, added: Replacement['variables']): void {
    const outcome = this.outcomes.get(service);
    if (typeof outcome !== 'object') return;
    this.outcomes.set(service, { ...outcome, variables: { ...outcome.variables, ...added } });
  }

  private checkDatabases(worker: PlannedService): void {
    const database = this.all.find(({ image }) => OTHER_DATABASE.test(image));
    if (database !== undefined && worker.image.includes('debezium/'))
      this.keep(worker, `Odradek has no built-in connector for ${database.name}`);
  }

  private settleCluster(cluster: Cluster): void {
    const { brokers } = cluster;
    for (const broker of brokers) {
      const peer = findOutsidePeer(broker, cluster);
      if (peer !== undefined)
        this.keep(broker, `its ZooKeeper or controller ${peer} is not in this project`);
    }
    const real = brokers.find((it) => !this.isReplaced(it));
    const client = this.all.find(
      (it) =>
        findsBrokersIn(cluster, it) &&
        !(this.isReplaced(it) && innerAddresses(cluster, it).length > 0),
    );
    for (const broker of brokers) {
      if (real !== undefined) this.keep(broker, `it forms a cluster with ${real.name}`);
      else if (client !== undefined)
        this.keep(broker, `${client.name} finds the brokers in ZooKeeper`);
      else this.addQuorum(broker, cluster);
    }
  }

  private addQuorum(broker: PlannedService, cluster: Cluster): void {
    this.addVariables(broker, quorumVariables(broker, cluster, this.all));
    const outcome = this.outcomes.get(broker);
    if (typeof outcome !== 'object' || zookeeperConnectOf(broker) === '') return;
    // Kafka's topics, configs and ACLs outlive its records in ZooKeeper. Ours lie in the same volume.
    const notes = [
      isIndispensable(broker, cluster, this.all) &&
        'a controller without which the other brokers cannot fail over',
      outcome.data.lostAt && 'keeps its records where Kafka would lose them',
    ];
    const title = [outcome.title, ...notes].filter(Boolean).join('; ');
    this.outcomes.set(broker, { ...outcome, title, data: { ...outcome.data, lostAt: undefined } });
  }

  private settleClient(client: PlannedService): void {
    const used = this.clustersOf(client);
    const real = used.flatMap((it) => it.brokers).find((it) => !this.isReplaced(it));
    if (used.length === 0) this.keep(client, 'it uses no broker of this project');
    if (real !== undefined) this.keep(client, `its broker ${real.name} keeps its image`);
    const { environment } = client;
    const cluster = used.find(
      (it) => findsBrokersIn(it, client) || findsBrokersIn(it, client, commandLines(client)),
    );
    const addresses = cluster === undefined ? '' : innerAddresses(cluster, client).join();
    if (cluster !== undefined && this.components.get(client) === 'set-up')
      this.addVariables(client, { KAFKA_BOOTSTRAP_SERVERS: addresses });
    for (const [name, successor] of ZOOKEEPER_VARIABLES) {
      if (!environment.get(name)) continue;
      this.addVariables(client, {
        [name]: '',
        [successor]: environment.get(successor) || addresses,
      });
    }
    if (environment.get(BITNAMI_BROKERS) && !environment.get(REGISTRY_BROKERS))
      this.addVariables(client, { [REGISTRY_BROKERS]: environment.get(BITNAMI_BROKERS)! });
  }

  /** A server's variables name its brokers. A script may name them in ways that only `depends_on` reveals. */
  private clustersOf(client: PlannedService): Cluster[] {
    const isSetUp = this.components.get(client) === 'set-up';
    const before = withDependencies([client.name], this.all);
    const ports = [...client.environment.values()]
      .flatMap((it) => parseServers(it, 0))
      .flatMap(({ host, port }) => (/^(?:localhost|127\.|host\.docker\.)/.test(host) ? port : []));
    const uses = (server: PlannedService): boolean =>
      names(client, server) ||
      (isSetUp && before.has(server.name)) ||
      client.networkMode === `service:${server.name}` ||
      (client.networkMode === 'host' && server.networkMode === 'host') ||
      server.ports.some(({ published }) => published > 0 && ports.includes(published));
    return this.clusters.filter(({ brokers, zookeepers }) =>
      [...brokers, ...zookeepers].some(uses),
    );
  }

  /** Returns why a ZooKeeper must stay real. */
  private findNeedFor(zookeeper: PlannedService): string | undefined {
    const cluster = this.clusters.find((it) => it.zookeepers.includes(zookeeper));
    if (cluster === undefined) return 'no broker of this project uses it';
    const { brokers, zookeepers } = cluster;
    const real = brokers.find((it) => !this.isReplaced(it));
    if (real !== undefined) return `its broker ${real.name} keeps its image`;
    // Kafka's UIs still accept its address, and applications list it in `depends_on` beside the broker.
    const uses = (it: PlannedService, server: PlannedService): boolean =>
      names(it, server) ||
      mentionsInFiles(it, server) ||
      (it.dependsOn.includes(server.name) &&
        !brokers.some(({ name }) => it.dependsOn.includes(name)));
    const user = this.all.find(
      (it) =>
        !zookeepers.includes(it) &&
        !this.isReplaced(it) &&
        it.role !== 'console' &&
        zookeepers.some((server) => uses(it, server)),
    );
    if (user !== undefined)
      return `${user.name} may use it. Odradek's brokers do not register in it`;
    const member = zookeepers.find((it) => !this.isReplaced(it));
    return member && `it forms an ensemble with ${member.name}`;
  }
}

function findsBrokersIn(
  { zookeepers, brokers }: Cluster,
  service: PlannedService,
  script?: string,
): boolean {
  return (
    !brokers.includes(service) &&
    needsZookeeper(service, script) &&
    zookeepers.some((it) => names(service, it))
  );
}
