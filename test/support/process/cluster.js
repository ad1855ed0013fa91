// A cluster of Odradek and Apache Kafka nodes with any roles, each in a process of its own.
import { join } from 'node:path';
import { Node, portsOf } from './node.js';

export class Cluster {
  /** The nodes by id. */
  nodes = new Map();

  /**
   * With `isStatic`, every node lists the voters in `controller.quorum.voters`. Otherwise they are in the metadata log.
   * Every node gets `configs`, and the other settings, which are those of `Node`.
   */
  constructor(directory, { isStatic = false, configs = {}, ...settings } = {}) {
    this.directory = directory;
    this.isStatic = isStatic;
    this.settings = { ...settings, sharedConfigs: () => ({ ...configs, ...this.quorumConfigs() }) };
  }

  /** Returns a static quorum of combined brokers and controllers. `configsOf(id)` resolves to a node's configs. */
  static async combined(kind, directory, size, configsOf, settings = {}) {
    const cluster = new Cluster(directory, { isStatic: true, ...settings });
    for (let id = 1; id <= size; id++)
      await cluster.addNode(id, kind, 'broker,controller', await configsOf(id));
    return cluster;
  }

  async addNode(id, kind, roles, configs = {}, directory = join(this.directory, `${kind}-${id}`)) {
    const settings = { ...this.settings, id, roles, configs };
    this.nodes.set(id, this.newNode(kind, directory, await portsOf(directory), settings));
    return this.nodes.get(id);
  }

  newNode(...args) {
    return new Node(...args);
  }

  get all() {
    return [...this.nodes.values()];
  }

  get controllers() {
    return this.all.filter((node) => node.isController);
  }

  get bootstrap() {
    const brokers = this.all.filter(({ roles }) => roles.includes('broker'));
    return brokers.map((node) => node.bootstrap).join();
  }

  quorumConfigs() {
    return this.isStatic
      ? { 'controller.quorum.voters': this.controllers.map((it) => `${it.id}@${it.address}`) }
      : { 'controller.quorum.bootstrap.servers': this.controllers.map((it) => it.address) };
  }

  /** Formats all nodes. Every controller is an initial voter, and all of them are given the same voter set. */
  async formatAll(...args) {
    const voters = this.controllers.map(
      (it, i) => `${it.id}@${it.address}:quorumsuitevoter${i}AAAAA`,
    );
    for (const node of this.all) {
      const isVoter = node.isController && !this.isStatic;
      await node.format(...(isVoter ? ['--initial-controllers', voters.join()] : []), ...args);
    }
  }

  startAll() {
    for (const node of this.all) node.start();
  }

  /** Starts all nodes, which must be brokers, and waits until they serve. */
  async serveAll() {
    await Promise.all(this.all.map((node) => node.start().serving()));
  }

  /** Kills all nodes at once. Otherwise the survivors would elect a new leader and keep appending. */
  async killAll() {
    await Promise.all(this.all.map((node) => node.kill()));
  }

  logTails() {
    const tailOf = (node) => {
      const state = node.isRunning ? 'which runs' : `which ended with ${node.process?.exitCode}`;
      return `--- ${node.kind} ${node.id}, ${state}\n${node.logTail()}`;
    };
    return this.all.map(tailOf).join('\n');
  }
}
