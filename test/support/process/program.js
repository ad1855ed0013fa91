// A client program that a test drives. It prints events as lines of words, reads commands from stdin, and can be killed
// with SIGKILL at any moment. Its other output is kept for failure reports.
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from './child.js';

export class Program extends Child {
  isExpectedToEnd = false;

  /** `onEvent(words)` is called for each output line, and returns whether the line was an event. */
  constructor(name, [command, args], environment = {}, onEvent = () => false) {
    const onLine = (line) => onEvent(line.split(' '));
    super(command, args, { name, env: { ...process.env, ...environment }, onLine });
  }

  /** The lines that were no events. */
  get said() {
    return this.output.split('\n').slice(0, -1);
  }

  command(line) {
    this.child.stdin.write(`${line}\n`);
  }

  /** Sends the last command, and throws unless the program then exits with 0. */
  async endWith(line, what = 'its end') {
    this.command(line);
    await this.until(what, () => this.exitCode === 0, 120_000);
  }

  /**
   * Requests a thread dump with SIGQUIT. Java and Python keep running and do not mark the end of the dump, so this
   * waits for a fixed time. That is harmless, because the case has already failed.
   */
  async dump() {
    this.isExpectedToEnd = true;
    this.signal('SIGQUIT');
    await Promise.race([this.ended, sleep(2000, undefined, { ref: false })]);
  }

  kill() {
    this.isExpectedToEnd = true;
    return super.kill();
  }

  assertAlive() {
    if (!this.isExpectedToEnd) super.assertAlive();
  }
}
