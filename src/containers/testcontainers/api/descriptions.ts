/** Describes containers, images and the engine as Docker's API does, with the fields that the libraries read. */

import { createHash } from 'node:crypto';
import { availableParallelism, totalmem } from 'node:os';
import { referenceOf } from '../../image/image-aliases.ts';
import type { Image } from '../../image/images.ts';
import { exposedPortsOf, healthCommandOf } from '../container-spec.ts';
import type { DockerContainer } from '../docker-container.ts';
import type { Exec } from '../engine.ts';

export const API_VERSION = '1.47';
/** The Docker release with that API. The libraries check it against a minimum. */
const DOCKER_VERSION = '27.5.1';
const NEVER = '0001-01-01T00:00:00Z';
const LOOPBACK = '127.0.0.1';
const ARCHITECTURE: string = process.arch === 'x64' ? 'amd64' : process.arch;

export function describeVersion(): object {
  return {
    Platform: { Name: 'Odradek' },
    Version: DOCKER_VERSION,
    ApiVersion: API_VERSION,
    MinAPIVersion: '1.24',
    Os: 'linux',
    Arch: ARCHITECTURE,
    Components: [],
  };
}

export function describeEngine(): object {
  return {
    ID: 'odradek',
    Name: 'odradek',
    ServerVersion: DOCKER_VERSION,
    OperatingSystem: 'Odradek, without Docker',
    OSType: 'linux',
    Architecture: ARCHITECTURE,
    NCPU: availableParallelism(),
    MemTotal: totalmem(),
    IndexServerAddress: 'https://index.docker.io/v1/',
    Labels: [],
    Runtimes: {},
  };
}

export function imageId(name: string): string {
  return `sha256:${createHash('sha256').update(name).digest('hex')}`;
}

export function describeImage(image: Image): object {
  const name = referenceOf(image);
  const Config = { Env: [], ExposedPorts: exposedPortsOf(image), Labels: {} };
  return {
    Id: imageId(name),
    RepoTags: [name],
    Created: new Date().toISOString(),
    Os: 'linux',
    Architecture: ARCHITECTURE,
    Size: 0,
    Config,
    ContainerConfig: Config,
  };
}

export function describeContainer(container: DockerContainer): object {
  const { spec, image, status } = container;
  const [Path, ...Args] = container.command;
  const { HostConfig, NetworkingConfig: _networks, ...config } = spec;
  const isHalted = container.status === 'paused' || container.status === 'exited';
  const health = { Status: isHalted ? 'unhealthy' : container.health, Log: [] };
  const ports = publishedPorts(container).map(([inner, port]) => [
    `${inner}/tcp`,
    [{ HostIp: LOOPBACK, HostPort: String(port) }],
  ]);
  return {
    Id: container.id,
    Name: `/${container.name}`,
    Created: container.createdAt.toISOString(),
    Path,
    Args,
    Image: imageId(referenceOf(image)),
    Platform: 'linux',
    State: {
      Status: status,
      Running: container.isRunning,
      Paused: status === 'paused',
      Restarting: false,
      OOMKilled: false,
      Dead: false,
      ExitCode: container.exitCode,
      Error: '',
      StartedAt: container.startedAt?.toISOString() ?? NEVER,
      FinishedAt: container.finishedAt?.toISOString() ?? NEVER,
      ...(healthCommandOf(spec) !== null && { Health: health }),
    },
    Config: {
      ...config,
      Hostname: container.hostName,
      Tty: spec.Tty ?? false,
      Labels: spec.Labels ?? {},
    },
    HostConfig: {
      ...HostConfig,
      NetworkMode: HostConfig?.NetworkMode || 'default',
      PortBindings: withProtocols(HostConfig?.PortBindings ?? {}),
      LogConfig: { Type: 'json-file', Config: {} },
    },
    Mounts: [],
    NetworkSettings: {
      IPAddress: container.address,
      Ports: Object.fromEntries(ports),
      Networks: describeEndpoints(container),
    },
  };
}

/** Returns a container's entry in `GET /containers/json`. */
export function summarizeContainer(container: DockerContainer): object {
  const { spec, image } = container;
  return {
    Id: container.id,
    Names: [`/${container.name}`],
    Image: referenceOf(image),
    ImageID: imageId(referenceOf(image)),
    Command: container.command.join(' '),
    Created: Math.floor(container.createdAt.getTime() / 1000),
    State: container.status,
    Status: container.isRunning ? 'Up' : `Exited (${container.exitCode})`,
    Labels: spec.Labels ?? {},
    Ports: publishedPorts(container).map(([PrivatePort, PublicPort]) => {
      return { IP: LOOPBACK, PrivatePort, PublicPort, Type: 'tcp' };
    }),
    HostConfig: { NetworkMode: spec.HostConfig?.NetworkMode || 'default' },
    NetworkSettings: { Networks: describeEndpoints(container) },
    Mounts: [],
  };
}

export function describeExecState({ id, container, spec, isRunning, exitCode }: Exec): object {
  const [entrypoint, ...args] = [spec.Cmd ?? []].flat();
  return {
    ID: id,
    ContainerID: container.id,
    Running: isRunning,
    ExitCode: exitCode,
    ProcessConfig: { entrypoint, arguments: args },
  };
}

export function describeNetwork(network: object): object {
  const IPAM = { Config: [{ Subnet: '127.0.0.0/8', Gateway: LOOPBACK }] };
  return { ...network, Driver: 'bridge', Scope: 'local', IPAM, Containers: {} };
}

function withProtocols(byPort: object): object {
  const entries = Object.entries(byPort);
  return Object.fromEntries(entries.map(([key, it]) => [key.replace(/^\d+$/, '$&/tcp'), it]));
}

function publishedPorts({ isRunning, ports }: DockerContainer): [number, number][] {
  return isRunning ? [...ports.hostPorts] : [];
}

function describeEndpoints({ networks, address }: DockerContainer): object {
  return Object.fromEntries(
    [...networks].map(([name, Aliases]) => [
      name,
      { NetworkID: name, Aliases, IPAddress: address, Gateway: LOOPBACK },
    ]),
  );
}
