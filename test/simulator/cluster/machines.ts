/**
 * The nodes of a world. A node ticks only when a packet has arrived, a disk operation has completed or its deadline is
 * due, as a real process does. It may halt by itself, or be paused.
 */
import { HaltError } from '../../../src/base/halt.ts';
import { Prng } from '../../../src/base/prng.ts';
import { randomUuid } from '../../../src/base/uuid.ts';
import {
  DEFAULT_KRAFT_VERSIONS,
  type Voter,
} from '../../../src/broker/core/raft/voters/voter-set.ts';
import { formatStorage } from '../../../src/broker/storage/format-storage.ts';
import { checkTickWork } from '../checkers/tick-work.ts';
import { Choices } from '../choices.ts';
import { drawDiskRules } from '../restricted-disk.ts';
import { CONTROLLER_PORT, hostOf, SimCluster, type SimNode } from '../sim-cluster.ts';
import { SimDisk } from '../sim-disk.ts';
import { SimObjectStore } from '../sim-object-store.ts';
import type { World } from './world.ts';

export const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
/** The object store and the SASL worker do not wake a node, so it also ticks after this time. */
const IDLE_MS_MAX = 100;

export type MachineEvents = {
  onTicked(node: SimNode): void;
  onHalted(nodeId: number, reason: string): void;
};

export class Machines extends SimCluster {
  readonly world: World;
  readonly store: SimObjectStore | undefined;
  readonly paused: Set<number> = new Set();
  /** Whether a log's flush can wait for seconds behind those of other logs. */
  readonly hasSlowDisks: boolean;
  /** Whether acknowledgements wait for fsyncs so slow that a write which rolls a segment takes seconds. */
  readonly hasSlowAcks: boolean;
  private readonly listener: MachineEvents;
  private readonly dueAtMs: number[] = [];

  constructor(seed: number, world: World, listener: MachineEvents) {
    const prng = new Prng(seed).split().split();
    const choices = new Choices(prng);
    const store = world.hasTier ? new SimObjectStore(seed) : undefined;
    const voters = world.controllerIds.map((id) => voterOf(id, randomUuid(prng)));
    // A slow fsync widens the time after a roll in which a power loss leaves a gap.
    const timing = { clock: { nowMs: 0 }, flushMsMax: choices.pick([2, 20, 150, 300]) };
    const diskOptions = {
      writeLaterProbability: choices.pick([0.02, 0.3]),
      readLaterProbability: choices.pick([0, 0.5]),
      delayMax: 3,
      losesDirectoryChanges: true,
      timing,
    };
    super({
      seed,
      nodes: world.nodeIds.length,
      objectStore: store,
      delayMsMax: choices.pick([0, 3, 3, 40]),
      lossProbability: world.faults.length === 0 ? 0 : choices.pick([0, 0, 0.002]),
      selectsNearReplicas: true,
      hasSendfile: prng.chance(0.5),
      // With so small a budget, every job is interrupted after each of its steps.
      tickBudgetMicros: seed % 2 === 0 ? undefined : 20,
      properties: world.properties,
      propertiesOf: (nodeId) => propertiesOf(world, nodeId),
      newDisk: (nodeId) => {
        const rules = prng.chance(0.25) ? { rules: drawDiskRules(prng) } : {};
        const disk = new SimDisk(prng.split(), { ...diskOptions, ...rules });
        const isVoter = world.isDynamicQuorum && world.controllerIds.includes(nodeId);
        format(disk, world, nodeId, isVoter ? voters : null, prng);
        return disk;
      },
    });
    timing.clock = this.clock;
    this.hasSlowDisks = timing.flushMsMax >= 300;
    this.hasSlowAcks = world.properties['odradek.flush.before.ack'] === 'true' && this.hasSlowDisks;
    this.world = world;
    this.store = store;
    this.listener = listener;
  }

  disk(nodeId: number): SimDisk {
    return this.node(nodeId).sim.disk as SimDisk;
  }

  override step(): void {
    const { clock } = this;
    this.deliverDue();
    let nextMs = clock.nowMs + IDLE_MS_MAX;
    for (const node of this.nodes) {
      const { nodeId } = node;
      if (!node.isUp || this.paused.has(nodeId)) continue;
      if (node.isWoken || this.dueAtMs[nodeId]! <= clock.nowMs) this.tick(node);
      nextMs = Math.min(nextMs, this.dueAtMs[nodeId]!);
    }
    clock.nowMs = Math.max(clock.nowMs + 1, Math.min(nextMs, this.events.nextAtMs));
  }

  override kill(nodeId: number, kind: 'process' | 'power' = 'process'): void {
    this.paused.delete(nodeId);
    super.kill(nodeId, kind);
  }

  override restart(nodeId: number): void {
    super.restart(nodeId);
    this.node(nodeId).isWoken = true;
  }

  /** Runs `odradek format --no-initial-controllers --ignore-formatted`. */
  formatReplaced(nodeId: number): void {
    format(this.disk(nodeId), this.world, nodeId, null, this.prng);
  }

  private tick(node: SimNode): void {
    const { nodeId, sim } = node;
    node.isWoken = false;
    try {
      const { result: deadlineMs } = checkTickWork(sim, () => sim.tick());
      const idleMs = sim.net.hasUnsent ? 1 : IDLE_MS_MAX;
      const diskMs = this.disk(nodeId).nextDueAt;
      this.dueAtMs[nodeId] = Math.min(Math.ceil(deadlineMs), diskMs, this.clock.nowMs + idleMs);
    } catch (error) {
      if (!(error instanceof HaltError)) throw error;
      this.kill(nodeId);
      this.listener.onHalted(nodeId, error.message);
    }
    this.listener.onTicked(node);
  }
}

export function voterOf(voterId: number, voterDirectoryId: string): Voter {
  const endpoints = [{ name: 'CONTROLLER', host: hostOf(voterId), port: CONTROLLER_PORT }];
  return { voterId, voterDirectoryId, endpoints, kRaftVersionFeature: DEFAULT_KRAFT_VERSIONS };
}

function propertiesOf(world: World, nodeId: number): Record<string, string> {
  const address = (id: number): string => `${hostOf(id)}:${CONTROLLER_PORT}`;
  const { controllerIds, brokerIds, isDynamicQuorum } = world;
  const quorum = isDynamicQuorum
    ? {
        'controller.quorum.voters': '',
        'controller.quorum.bootstrap.servers': controllerIds.map(address).join(','),
      }
    : { 'controller.quorum.voters': controllerIds.map((id) => `${id}@${address(id)}`).join(',') };
  const clients = `PLAINTEXT://${hostOf(nodeId)}:9092,NODES://${hostOf(nodeId)}:9094`;
  if (!controllerIds.includes(nodeId))
    return { ...quorum, 'process.roles': 'broker', listeners: clients };
  if (brokerIds.includes(nodeId)) return quorum;
  const listeners = `CONTROLLER://${address(nodeId)}`;
  return { ...quorum, 'process.roles': 'controller', listeners, 'advertised.listeners': '' };
}

function format(
  disk: SimDisk,
  { logDirs, metadataLogDir, isDynamicQuorum }: World,
  nodeId: number,
  initialVoters: readonly Voter[] | null,
  prng: Prng,
): void {
  const options = {
    nodeId,
    clusterId: CLUSTER_ID,
    logDirs,
    metadataLogDir,
    releaseVersion: null,
    featureLevels: new Map(),
    isDynamicQuorum,
    initialVoters,
    credentials: [],
    ignoresFormatted: true,
  };
  formatStorage(disk, options, () => randomUuid(prng), 0);
}
