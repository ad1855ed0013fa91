/** The names and ids of one sequence on one broker, and the labels that stand for them in a comparison. */
import { randomInt } from 'node:crypto';
import { type Uuid, ZERO_UUID } from '../../../../src/base/uuid.ts';

/** The id of a topic that the sequence has not created. */
export const UNKNOWN_TOPIC_ID: Uuid = 'unknownunknownunknownA';

const ANY_PREFIX = /^zz[0-9a-z]{5}-/;
const HOUR_MS = 3_600_000;

/** What both brokers' sides share in one run of a sequence. */
export type Namespace = {
  /**
   * The eight characters that replace `~`, so that many sequences can use one broker at once. They sort after a broker's random
   * member ids. An order that is only likely would make a race look like a difference.
   */
  readonly prefix: string;
  /** Records have times shortly after this old one, so that any recent time in a response comes from a broker's clock. */
  readonly baseTimeMs: number;
};

let namespaceCount = randomInt(36 ** 5);

export function newNamespace(): Namespace {
  const serial = (namespaceCount++ % 36 ** 5).toString(36).padStart(5, '0');
  return { prefix: `zz${serial}-`, baseTimeMs: Date.now() - 6 * HOUR_MS };
}

export class Names {
  readonly prefix: string;
  readonly baseTimeMs: number;
  /** The ids of each topic's incarnations, by its name with `~`. */
  private readonly topicIds = new Map<string, Uuid[]>();
  private readonly labels = new Map<string | number, string>();
  private readonly countsByStem = new Map<string, number>();

  constructor({ prefix, baseTimeMs }: Namespace) {
    this.prefix = prefix;
    this.baseTimeMs = baseTimeMs;
  }

  expand(text: string): string {
    return text.replaceAll('~', this.prefix);
  }

  abbreviate(text: string): string {
    return text.replaceAll(this.prefix, '~');
  }

  belongsToAnotherSequence(text: string): boolean {
    return ANY_PREFIX.test(text) && !text.startsWith(this.prefix);
  }

  /** The real names of the topics that have existed. */
  get topics(): string[] {
    return [...this.topicIds.keys()].map((name) => this.expand(name));
  }

  noteTopic(realName: string, topicId: Uuid): void {
    if (topicId === ZERO_UUID || this.labels.has(topicId)) return;
    const name = this.abbreviate(realName);
    this.topicIds.set(name, [...(this.topicIds.get(name) ?? []), topicId]);
    this.label(topicId, name);
  }

  topicId(name: string, age: 0 | 1 = 0): Uuid {
    return this.topicIds.get(name)?.at(-1 - age) ?? UNKNOWN_TOPIC_ID;
  }

  topicWithId(topicId: Uuid): string | undefined {
    return [...this.topicIds].find(([, ids]) => ids.includes(topicId))?.[0];
  }

  findLabel(id: string | number): string | undefined {
    return this.labels.get(id);
  }

  /** Returns the label of an id that the broker has chosen. The ids of one stem are numbered as they appear. */
  label(id: string | number, stem: string): string {
    if (!this.labels.has(id)) {
      this.countsByStem.set(stem, (this.countsByStem.get(stem) ?? 0) + 1);
      this.labels.set(id, `${stem}#${this.countsByStem.get(stem)}`);
    }
    return this.labels.get(id)!;
  }

  timeLabel(timeMs: number): string {
    return Math.abs(timeMs - Date.now()) < HOUR_MS ? 'now' : `time+${timeMs - this.baseTimeMs}`;
  }
}
