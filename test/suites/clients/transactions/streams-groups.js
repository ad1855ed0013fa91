// Runs the application of streams.js with the Streams rebalance protocol (KIP-1071). It scales out with standby tasks,
// its instances and the broker are killed, and the data directory moves between Odradek and Apache Kafka. Throughout,
// Kafka's kafka-streams-groups and Odradek's must print the same.
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { until } from '../../../support/until.js';
import { expectEqual } from '../cluster/quorum.js';
import { runCase } from '../run-case.js';
import { group, KillRun, partitionCount } from './kill-run.js';
import { checkCounts } from './streams.js';

const run = promisify(execFile);

const configs = {
  'group.streams.num.standby.replicas': '1',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.session.timeout.ms': '3000',
  'group.streams.min.assignment.interval.ms': '0',
  'group.streams.assignment.interval.ms': '0',
};

/** Parses a task list such as `0:[1,2]; ` into the task ids `0_1` and `0_2`. */
function taskNames(text = '') {
  return [...text.matchAll(/(\d+):\[([\d,]*)\]/g)].flatMap(([, subtopology, partitions]) =>
    partitions.split(',').map((partition) => `${subtopology}_${partition}`),
  );
}

/** Kafka's own tools of java/StreamsTools.java, with one JVM for all calls. */
export class KafkaTool {
  constructor(command) {
    this.lines = [];
    this.exitCode = undefined;
    this.program = new Program('kafka-streams-groups', command, {}, ([event, ...words]) => {
      if (event === 'printed') this.lines.push(words.join(' ').trimEnd());
      else if (event === 'exited') this.exitCode = words[0];
      return event === 'printed' || event === 'exited';
    });
  }

  async print(args) {
    this.lines = [];
    this.exitCode = undefined;
    this.program.command(args.join(' '));
    await until(`kafka-streams-groups ${args.join(' ')}`, startTimeoutMs, () => {
      this.program.assertAlive();
      return this.exitCode !== undefined;
    });
    return this.lines;
  }
}

class StreamsGroupsRun {
  constructor(context, program, toolProgram) {
    this.context = context;
    this.run = new KillRun(context, program, checkCounts, configs);
    this.tool = new KafkaTool(toolProgram);
  }

  get address() {
    return ['--bootstrap-server', this.context.server.bootstrap];
  }

  async odradek(...args) {
    const { stdout } = await run(process.execPath, [launcher, ...args, ...this.address]);
    return stdout;
  }

  /** Checks that both tools print the same lines. The order is ignored, because Kafka's comes from hash maps. */
  async printBoth(...args) {
    const theirs = await this.tool.print([...this.address, ...args]);
    const ours = (await this.odradek('kafka-streams-groups', ...args)).split('\n');
    const sorted = (lines) =>
      lines
        .map((line) => line.trimEnd())
        .filter((line) => line !== '')
        .sort()
        .join('\n');
    expectEqual(args.join(' '), sorted(ours), sorted(theirs));
    return theirs;
  }

  /** Returns the ids of the active and standby tasks of each member. */
  async membersTasks() {
    const words = [...this.address, '--describe', '--group', group, '--members'];
    const [, ...members] = await this.tool.print(words);
    return members.map((line) => ({
      active: taskNames(/ACTIVE: (.*?)(?=STANDBY|$)/.exec(line)?.[1]),
      standby: taskNames(/STANDBY: (.*)$/.exec(line)?.[1]),
    }));
  }

  /** Polls a condition at a slow rate, because each check creates a new admin client. */
  untilSeen(what, condition) {
    return this.run.until(what, async () => (await condition()) || (await pause(500, false)));
  }

  async isIn(state) {
    const lines = await this.tool.print([...this.address, '--list', '--state', state]);
    return lines.length === 2;
  }

  async work(count) {
    await this.run.produce(count);
    const wanted = this.run.movedCount + count / 2;
    await this.run.until(`${wanted} to be counted`, () => this.run.movedCount >= wanted);
  }

  /**
   * Starts a second instance, and checks that each task is active once, with the standby of a stateful task on the
   * other instance.
   */
  async checkScaledOut() {
    this.run.startInstance('b');
    let members;
    await this.untilSeen('two instances with standbys', async () => {
      members = await this.membersTasks();
      const counts = members.flatMap(({ active, standby }) => [active.length, standby.length]);
      return counts.join() === '4,2,4,2' && (await this.isIn('Stable'));
    });
    const [a, b] = members;
    expectEqual('tasks', new Set([...a.active, ...b.active]).size, 2 * partitionCount);
    for (const task of a.standby) expectEqual(task, b.active.includes(task), true);
    for (const task of b.standby) expectEqual(task, a.active.includes(task), true);
    await this.printBoth('--list', '--state');
    await this.printBoth('--describe', '--group', group, '--members', '--verbose');
    await this.printBoth('--describe', '--group', group, '--state', '--verbose');
  }

  async checkKills() {
    await this.work(1000);
    await this.run.kill('a');
    await this.work(1000);
    await this.run.kill('broker');
    await this.work(1000);
  }

  /** Moves the data directory to the other kind of broker, and back. */
  async checkMoves() {
    const { target } = this.context;
    await this.run.instances.get('b').kill();
    for (const kind of [target === 'kafka' ? 'odradek' : 'kafka', target]) {
      const { server } = this.context;
      await server.stop();
      await this.run.startBroker(server.port, kind);
      await this.work(1000);
    }
  }

  async checkEnd() {
    const reset = ['--reset-offsets', '--group', group, '--all-input-topics', '--to-earliest'];
    await this.untilSeen('the group to be empty', () => this.isIn('Empty'));
    await this.printBoth('--describe', '--group', group, '--state');
    const [, , ...rows] = await this.printBoth(...reset, '--execute');
    expectEqual('offsets', rows.map((row) => row.split(/ +/).at(-1)).join(), '0,0,0,0');
    const words = [...this.address, '--delete', '--group', group, '--delete-all-internal-topics'];
    const [said] = await this.tool.print(words);
    expectEqual('said', said, `Deletion of requested streams groups ('${group}') was successful.`);
    expectEqual('groups', await this.odradek('kafka-streams-groups', '--list'), '');
    const topics = (await this.odradek('kafka-topics', '--list')).split('\n');
    expectEqual('topics', topics.filter((name) => name.startsWith(`${group}-`)).join(), '');
  }
}

export async function runStreamsGroupsSuite(context, program, toolProgram) {
  const all = new StreamsGroupsRun(context, program, toolProgram);
  try {
    await all.run.startFirstBroker();
    await runCase(context, 'counts', async () => {
      all.run.startInstance('a');
      await all.work(1000);
    });
    await runCase(context, 'scales out with standbys', () => all.checkScaledOut());
    await runCase(context, 'killed', () => all.checkKills());
    await runCase(context, 'moved to the other broker and back', () => all.checkMoves());
    await runCase(context, 'each count written once', () =>
      all.run.withKafkaJs((clients, kafka) => checkCounts(all.run, { ...clients, kafka })),
    );
    await runCase(context, 'reset and deleted', () => all.checkEnd());
  } catch (error) {
    console.log(`${all.run.said.slice(-60).join('\n')}\nthe end of the broker's log:`);
    console.log(context.server?.logTail());
    throw error;
  } finally {
    await all.run.killInstances();
    await all.tool.program.kill();
  }
}
