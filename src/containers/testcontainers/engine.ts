/**
 * The replaced containers of one run. It decides which containers join the stack, and which go to the real daemon.
 *
 * A Testcontainers module learns the published port first, and then copies in a start script with the broker's settings.
 * So a published port is a relay, and `shell` interprets the script: discarding it would lose settings, such as a listener
 * with SASL. If the script turns out to need Docker, the container is created in the daemon with the same files and host
 * ports.
 */

import { messageOf } from '../../base/error-message.ts';
import { preloadRegistry } from '../../services/worker/service-worker.ts';
import { RejectedSettingError } from '../errors.ts';
import {
  DECLARE_OWN_IMAGE,
  findDeclaredImage,
  type ImageAliases,
  referenceOf,
} from '../image/image-aliases.ts';
import { findUtilityImage, type Image } from '../image/images.ts';
import { GENERATED_NAME_PREFIX } from '../stack/container-machine.ts';
import { DEFAULT_NETWORK } from '../stack/network.ts';
import type { StackSettings } from '../stack/server.ts';
import { Stack } from '../stack/stack.ts';
import { checkBasicStep } from './basic-scripts.ts';
import { type ContainerSpec, type ExecSpec, networksOf } from './container-spec.ts';
import type { Daemon } from './daemon.ts';
import { DockerContainer } from './docker-container.ts';
import { DockerError } from './docker-error.ts';
import { RealContainers } from './real-containers.ts';
import {
  checkSinglePlaintext,
  findObstacle,
  isReplacedByDefault,
  ON_NETWORK,
  refuseOptional,
} from './selection.ts';

/** Docker's clients shorten an id to this length. A shorter prefix could be the name of a real container. */
const SHORT_ID_CHARS = 12;
/** A library reads an exit code at once. Docker also forgets a finished exec, after some minutes. */
const FINISHED_EXECS_MAX = 500;

export type EngineSettings = StackSettings & {
  /** The real daemon, or a clause that says why there is none. */
  readonly daemon: Daemon | string;
  /** Whether all that Odradek can serve is replaced although there is a daemon. */
  readonly replacesAll: boolean;
  /** Prints a line for the user, unless the same line was printed before. */
  readonly note: (text: string) => void;
  readonly aliases?: ImageAliases;
  readonly onLog: (label: string, line: string) => void;
};

export type Exec = {
  readonly id: string;
  readonly container: DockerContainer;
  readonly spec: ExecSpec;
  isRunning: boolean;
  exitCode: number | null;
};

/** A network that exists only as a name, which is enough while no real container can join it. */
export type Network = { readonly Id: string; readonly Name: string; readonly Labels: unknown };

type Connection = DockerContainer['connections'][number];

export class Engine {
  readonly daemon: Daemon | null;
  readonly containers: Set<DockerContainer> = new Set();
  readonly execs: Map<string, Exec> = new Map();
  readonly networks: Set<Network> = new Set([{ Id: '0'.repeat(64), Name: 'bridge', Labels: {} }]);
  /** The images of all requested containers, replaced or not. */
  readonly requestedImages: Set<string> = new Set();
  /** The replaced images that a library has inspected. Compose inspects them again by id, to check their platform. */
  readonly imagesById: Map<string, Image> = new Map();
  private readonly settings: EngineSettings;
  private readonly replacesAll: boolean;
  private readonly stack: Stack;
  private readonly real: RealContainers = new RealContainers((name) => this.findKnown(name));
  /** The daemon's id for each container that was handed over after the library had learned ours. */
  private readonly realIds: Map<string, Promise<string>> = new Map();
  private readonly removals: Set<Promise<void>> = new Set();
  private readonly finishedExecIds: string[] = [];
  private createdCount: number = 0;

  constructor(settings: EngineSettings) {
    this.settings = settings;
    this.daemon = typeof settings.daemon === 'string' ? null : settings.daemon;
    this.replacesAll = settings.replacesAll || this.daemon === null;
    this.stack = new Stack({
      ...settings,
      checkBroker: this.replacesAll ? undefined : checkSinglePlaintext,
      checkOptional: this.replacesAll ? undefined : refuseOptional,
      checkStartStep: this.replacesAll ? undefined : checkBasicStep,
      isOutside: (host, from) => this.real.isNamed(host, from),
    });
  }

  findKnown(name: string): Image | null {
    return findDeclaredImage(this.settings.aliases ?? new Map(), name);
  }

  /** Returns the image if a container of it may be replaced, so that it need not be pulled. */
  findReplaced(name: string): Image | null {
    const image = this.findServable(name);
    return image !== null && (this.replacesAll || isReplacedByDefault(image)) ? image : null;
  }

  /** Most suites that create a network start a schema registry after Kafka, so its code loads while Kafka starts. */
  onNewNetwork(): void {
    if (this.replacesAll) preloadRegistry();
  }

  getNetwork(reference: string): Network {
    const network = [...this.networks].find(
      ({ Id, Name }) => reference === Id || reference === Name,
    );
    if (network === undefined) throw new DockerError(404, `network ${reference} not found`);
    return network;
  }

  find(reference: string): DockerContainer | undefined {
    const name = reference.replace(/^\//, '');
    return [...this.containers].find((it) => it.name === name || isIdOf(it.id, name));
  }

  findRealId(reference: string): Promise<string> | undefined {
    return [...this.realIds].find(([id]) => isIdOf(id, reference))?.[1];
  }

  /** Creates a container here or in the daemon. `url` and `body` are the request as the client sent it. */
  async create(name: string, spec: ContainerSpec, url: string, body: Buffer): Promise<object> {
    if (typeof spec.Image !== 'string') throw new DockerError(400, 'Image is required');
    this.requestedImages.add(spec.Image);
    const image = this.findServable(spec.Image);
    if (image === null && this.daemon === null) throw this.refuseImage(spec.Image, 400);
    const obstacle =
      image && (findObstacle(image, spec, this.replacesAll) ?? this.real.findNeed(image, spec));
    const networks = new Map<string, readonly string[]>();
    for (const [reference, aliases] of networksOf(spec)) {
      const network = await this.networkName(reference).catch((error: unknown) => {
        if (image !== null && obstacle === null) throw error;
        // The daemon validates its own containers. A mode such as `container:NAME` is not a network.
        return reference;
      });
      networks.set(network, [...(networks.get(network) ?? []), ...aliases]);
    }
    if (networks.size === 0) networks.set(DEFAULT_NETWORK, []);
    if (image !== null && obstacle === null) {
      if (this.find(name) !== undefined)
        throw new DockerError(409, `Conflict. The container name "/${name}" is already in use`);
      return { Id: this.add(name, image, spec, networks).id, Warnings: [] };
    }
    const daemon = image === null ? this.daemon! : this.daemonFor(image, obstacle!);
    const created: { Id: string } = this.findReplaced(spec.Image)
      ? await daemon.createWithPull(url, spec.Image, body)
      : JSON.parse(await daemon.send('POST', url, body));
    this.real.add(created.Id, { name, spec, networks });
    this.reportReferences();
    return created;
  }

  /** `connection` is the request as the client sent it. */
  async joinNetwork(
    reference: string,
    networkReference: string,
    aliases: readonly string[],
    connection: Connection,
  ): Promise<void> {
    const own = this.find(reference);
    if (this.daemon === null) this.getNetwork(networkReference);
    const network = await this.networkName(networkReference);
    if (own !== undefined && this.replacesAll) {
      own.joinNetwork(network, aliases);
      own.connections.push(connection);
    } else if (this.daemon !== null) {
      const id =
        (await (own ? this.handOver(own, ON_NETWORK) : this.findRealId(reference))) ?? reference;
      await connect(this.daemon, id, connection);
      this.real.joinNetwork(id, network, aliases);
    } else throw new DockerError(404, `No such container: ${reference}`);
    this.reportReferences();
  }

  /** Returns false for a real container of an earlier run that would be replaced now: reusing it would bypass Odradek. */
  async mayReuse(id: string, imageName: string): Promise<boolean> {
    const image = this.findReplaced(imageName);
    if (image === null || this.real.has(id)) return true;
    const {
      Name = '',
      Config,
      HostConfig,
      NetworkSettings,
    } = JSON.parse(await this.daemon!.send('GET', `/containers/${id}/json`));
    const spec = {
      ...Config,
      HostConfig,
      NetworkingConfig: { EndpointsConfig: NetworkSettings?.Networks },
    };
    const wasHandedOver = Name.startsWith(`/${GENERATED_NAME_PREFIX}`) && !this.replacesAll;
    const obstacle =
      findObstacle(image, spec, this.replacesAll) ??
      (wasHandedOver ? 'its start script needed Docker in an earlier run' : null);
    if (obstacle === null) return false;
    this.requestedImages.add(imageName);
    this.daemonFor(image, obstacle);
    return true;
  }

  /** Returns the error for an image that no broker replaces, when there is no daemon. */
  refuseImage(name: string, status: number): DockerError {
    this.requestedImages.add(name);
    const reason = 'it is not a Kafka or Redpanda image that Odradek replaces';
    return this.refusal(name, reason, status, `. ${DECLARE_OWN_IMAGE}`);
  }

  /** Reports that `what` needs a daemon although there is none, and returns the error for the library. */
  refusal(what: string, reason: string, status: number, advice: string = ''): DockerError {
    const text = `${what} needs Docker, because ${reason}, but ${this.settings.daemon}${advice}`;
    this.settings.note(text);
    return new DockerError(status, `odradek: ${text}`);
  }

  /** Recreates a container in the daemon, with its files and its host ports. Later requests for it are forwarded. */
  async handOver(container: DockerContainer, reason: string): Promise<string> {
    if (container.hasServed) {
      const text = `${referenceOf(container.image)} needs Docker, because ${reason}, but its broker has started and cannot move`;
      this.settings.note(text);
      throw new DockerError(501, `odradek: ${text}`);
    }
    const daemon = this.daemonFor(container.image, reason);
    const { isRunning, id } = container;
    const moving = this.remove(container).then(() =>
      recreate(daemon, container, isRunning, this.settings.note),
    );
    this.realIds.set(id, moving);
    this.real.add(await moving, container);
    this.reportReferences();
    return moving;
  }

  async remove(container: DockerContainer): Promise<void> {
    if (!this.containers.delete(container)) return;
    for (const [id, exec] of this.execs) if (exec.container === container) this.execs.delete(id);
    const removal = container.remove().finally(() => this.removals.delete(removal));
    this.removals.add(removal);
    await removal;
  }

  /** Applies `AutoRemove` to a container that has stopped for a reason other than a restart. */
  async autoRemove(container: DockerContainer): Promise<void> {
    if (container.spec.HostConfig?.AutoRemove === true) await this.remove(container);
  }

  finishExec(exec: Exec, exitCode: number): void {
    exec.exitCode = exitCode;
    exec.isRunning = false;
    this.finishedExecIds.push(exec.id);
    if (this.finishedExecIds.length > FINISHED_EXECS_MAX)
      this.execs.delete(this.finishedExecIds.shift()!);
  }

  async close(): Promise<void> {
    await Promise.all(this.removals);
    await this.stack.close();
  }

  /** Beside a daemon, a utility is replaced only if it may need a replaced broker. Real containers need the real sshd. */
  private findServable(name: string): Image | null {
    const utility = findUtilityImage(name);
    if (utility === null) return this.findKnown(name);
    const isClient = utility.program === 'kcat' || utility.program === 'socat';
    return this.daemon === null || (this.replacesAll && isClient) ? utility : null;
  }

  /** A library refers to one network both by its id and by its name. By default, no replaced container is in one. */
  private async networkName(reference: string): Promise<string> {
    if (this.daemon === null)
      return [...this.networks].find(({ Id }) => isIdOf(Id, reference))?.Name ?? reference;
    if (!this.replacesAll) return reference;
    return JSON.parse(await this.daemon.send('GET', `/networks/${encodeURIComponent(reference)}`))
      .Name;
  }

  private reportReferences(): void {
    const advice = this.replacesAll ? 'run without --replace-all' : 'put both on a network';
    for (const line of this.real.describeReferences([...this.containers]))
      this.settings.note(`${line}: ${advice}`);
  }

  private async giveUp(container: DockerContainer, cause: unknown): Promise<void> {
    if (cause instanceof RejectedSettingError && (this.daemon === null || container.hasServed)) {
      const text = `${referenceOf(container.image)} has failed, because ${cause.message}`;
      this.settings.note(text);
      throw new DockerError(400, `odradek: ${text}`);
    }
    await this.handOver(container, messageOf(cause));
  }

  private daemonFor(image: Image, reason: string): Daemon {
    const name = referenceOf(image);
    if (this.daemon === null) throw this.refusal(name, reason, 400);
    const { note, testing } = this.settings;
    note(
      `${name} runs in Docker${testing?.watch?.isAudited ? ' and is not audited' : ''}, because ${reason}`,
    );
    return this.daemon;
  }

  private add(
    name: string,
    image: Image,
    spec: ContainerSpec,
    networks: DockerContainer['networks'],
  ): DockerContainer {
    const { note, onLog } = this.settings;
    const label = `${referenceOf(image)} #${++this.createdCount}`;
    const container: DockerContainer = new DockerContainer(
      this.stack,
      spec,
      { name, label, image, networks },
      {
        warn: (text) => note(`${referenceOf(image)}: ${text}`),
        onLog: (line) => onLog(label, line),
        onServing: ({ title }) => {
          note(`${referenceOf(image)} is replaced by Odradek, as ${title}`);
          this.reportReferences();
        },
        onExit: () =>
          void this.autoRemove(container).catch((error: unknown) =>
            note(`cannot remove ${label}: ${messageOf(error)}`),
          ),
        handOver: (cause) => this.giveUp(container, cause),
      },
    );
    if (image.program !== undefined && image.program !== 'sshd')
      note(`${referenceOf(image)} is replaced by Odradek's interpreter`);
    this.containers.add(container);
    return container;
  }
}

function isIdOf(id: string, reference: string): boolean {
  return reference.length >= SHORT_ID_CHARS && id.startsWith(reference);
}

async function connect(daemon: Daemon, id: string, { url, request }: Connection): Promise<void> {
  await daemon.send('POST', url, Buffer.from(JSON.stringify({ ...request, Container: id })));
}

async function recreate(
  daemon: Daemon,
  container: DockerContainer,
  starts: boolean,
  note: EngineSettings['note'],
): Promise<string> {
  const { name, image, spec, hostName, ports, uploads } = container;
  const PortBindings = Object.fromEntries(
    [...ports.hostPorts].map(([inner, port]) => [
      `${inner}/tcp`,
      [{ HostIp: '127.0.0.1', HostPort: String(port) }],
    ]),
  );
  const body = { ...spec, Hostname: hostName, HostConfig: { ...spec.HostConfig, PortBindings } };
  const url = `/containers/create?${new URLSearchParams({ name })}`;
  const { Id } = await daemon.createWithPull(
    url,
    referenceOf(image),
    Buffer.from(JSON.stringify(body)),
  );
  try {
    for (const { directory: path, archive } of uploads)
      await daemon.send(
        'PUT',
        `/containers/${Id}/archive?${new URLSearchParams({ path })}`,
        archive,
      );
    for (const connection of container.connections) await connect(daemon, Id, connection);
    if (starts) await daemon.send('POST', `/containers/${Id}/start`);
  } catch (error) {
    // The library never learns this id, so it cannot remove the container. The first error is the one that it gets.
    await daemon
      .send('DELETE', `/containers/${Id}?force=1&v=1`)
      .catch((cause: unknown) =>
        note(
          `cannot remove a container of ${referenceOf(image)}: ${messageOf(cause)}. Run: docker rm -fv ${Id}`,
        ),
      );
    throw error;
  }
  return Id;
}
