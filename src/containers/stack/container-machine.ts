/** The part of a container that its processes and its neighbours see: its names, files and ports. */

import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path/posix';
import type { RealSystem } from '../../interpreter/machine.ts';
import { commandOf, type Image } from '../image/images.ts';
import { MemoryFiles } from '../image/memory-files.ts';
import { realSystemOf } from '../shell/image-files.ts';
import type { Endpoint, Machine, Properties, RouteTable, ScramUser } from '../shell/machine.ts';
import type { Supervisor } from '../shell/process.ts';
import type { ToolSyntax } from '../shell/tool-syntax.ts';
import { Confinement } from './confinement.ts';
import { ContainerPorts } from './container-ports.ts';
import type { NetworkHost, StackNetwork } from './network.ts';

export type ContainerDescription = {
  /** An empty name stands for a generated one. */
  readonly name: string;
  /** The name in findings and faults. */
  readonly label: string;
  readonly image: Image;
  readonly hostName?: string | undefined;
  readonly variables: Properties;
  readonly entryPoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
  readonly peerLists?: NetworkHost['peerLists'];
  readonly user?: string | undefined;
  readonly directory?: string | undefined;
  readonly networks: NetworkHost['networks'];
  readonly links?: NetworkHost['links'];
  readonly sharedNetwork?: string | undefined;
  /** The host port for each published port. 0 stands for any free port. */
  readonly ports: ReadonlyMap<number, number>;
  readonly files?: MemoryFiles | undefined;
  readonly supervisor?: Supervisor | undefined;
};

export const GENERATED_NAME_PREFIX = 'odradek_';

export class ContainerMachine implements NetworkHost, Omit<Machine, 'advertise'> {
  readonly id: string = randomBytes(32).toString('hex');
  readonly name: string;
  readonly hostName: string;
  /** The working directory of the main process. */
  readonly directory: string;
  readonly address: string;
  readonly image: Image;
  readonly variables: Properties;
  readonly command: readonly string[];
  readonly networks: Map<string, readonly string[]>;
  readonly links: Properties;
  readonly sharedNetwork: string | undefined;
  readonly newUsers: ScramUser[] = [];
  readonly ports: ContainerPorts;
  readonly files: MemoryFiles;
  readonly tools: ToolSyntax;
  readonly system: RealSystem = realSystemOf(this);
  status: 'created' | 'running' | 'paused' | 'exited' = 'created';
  protected readonly description: ContainerDescription;
  protected readonly network: StackNetwork;
  protected readonly confinement: Confinement;
  /** The function that rewrites each file of routes that is in use. */
  private readonly routeWriters: Map<RouteTable, () => string> = new Map();

  constructor(description: ContainerDescription, network: StackNetwork, tools: ToolSyntax) {
    const { image } = description;
    this.description = description;
    this.network = network;
    this.tools = tools;
    this.image = image;
    this.name = description.name || GENERATED_NAME_PREFIX + this.id.slice(0, 12);
    this.hostName = description.hostName || this.id.slice(0, 12);
    this.address = network.newAddress();
    this.variables = new Map([
      ['HOSTNAME', this.hostName],
      ...image.variables,
      ...description.variables,
    ]);
    this.command = commandOf(image, description.entryPoint, description.command);
    this.networks = new Map(description.networks);
    this.links = description.links ?? new Map();
    this.sharedNetwork = description.sharedNetwork;
    this.ports = new ContainerPorts(description.ports);
    this.files = description.files ?? new MemoryFiles();
    this.directory = resolve('/', description.directory ?? '');
    this.files.directories.add(this.directory);
    this.confinement = new Confinement(this.files);
    network.hosts.add(this);
  }

  get peerLists(): readonly string[] {
    return this.description.peerLists ?? [];
  }

  get user(): string {
    return this.description.user ?? '';
  }

  get isRunning(): boolean {
    return this.status === 'running' || this.status === 'paused';
  }

  joinNetwork(name: string, aliases: readonly string[]): void {
    this.networks.set(name, aliases);
    this.network.events.emit('change');
  }

  openPorts(): readonly number[] {
    return [...this.ports.endpoints.keys()];
  }

  /** Unlike a service, a command also reaches its own broker by the published port, which suites pass to tools. */
  resolve(host: string, port: number): Endpoint | 'closed' | 'unknown' {
    const found = this.network.resolve(this, host, port);
    if (found !== 'closed' || this.network.find(this, host) !== this) return found;
    const [inner = 0] = [...this.ports.hostPorts].find(([, outer]) => outer === port) ?? [];
    const published = this.ports.endpoints.get(inner);
    return published?.kind === 'kafka' ? published : found;
  }

  isStarting(host: string): boolean {
    const other = this.network.find(this, host);
    return other?.isRunning === true && other.ports.endpoints.size === 0;
  }

  listenersBehind(zookeeper: string): Endpoint[] {
    return this.network.listenersBehind(this, zookeeper);
  }

  addUsers(users: readonly ScramUser[], zookeeper: string = ''): void {
    (this.network.ensembleOf(this, zookeeper)[0] ?? this).newUsers.push(...users);
  }

  confineClient(properties: Properties, javaOptions: string | undefined): Map<string, string> {
    return this.confinement.withLogin(this.confinement.confineAll(properties), javaOptions);
  }

  /** Returns a file of routes, which follows the network from now on. */
  routesFile(table: RouteTable): string {
    const write = (): string =>
      this.confinement.write(`${table}.json`, JSON.stringify(this.network[table](this)));
    if (!this.routeWriters.has(table)) {
      this.routeWriters.set(table, write);
      this.network.events.on('change', write);
    }
    return write();
  }

  protected leaveNetwork(): void {
    for (const write of this.routeWriters.values()) this.network.events.off('change', write);
    this.network.hosts.delete(this);
    this.confinement.close();
  }
}
