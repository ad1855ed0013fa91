/** The steps of one sequence while it is generated, and the random choices that all areas share. */
import { Prng } from '../../../../src/base/prng.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { parseKafkaRelease } from '../../../../src/protocol/kafka-release.ts';
import type { ApiName } from '../../../simulator/messages.ts';
import { OLDER_KAFKA, type Setup } from '../setups.ts';
import { fitToVersion, type Step, type SymbolicRequest } from '../step.ts';

/** Adds one or more steps. */
export type Operation = (s: Script) => void;

type StepOptions = { readonly v?: number | undefined; readonly actor?: string | undefined };

/** Earlier versions carry the message formats 0 and 1, which test/broker/older-releases compares with Kafka. */
const FIRST_VERSIONS: Partial<Record<ApiName, number>> = { Produce: 3, Fetch: 4 };

/** The fields by which `some` recognizes a repeated element. */
const KEY_FIELDS =
  /^(resourceName|name|topic|topicName|topicId|partitionIndex|partition|index|groupId|key)$/;

export class Script {
  readonly steps: Step[] = [];
  readonly setup: Setup;
  readonly profile: string;
  /** The probability of each mistake. */
  readonly mistakeRate: number;
  private readonly prng: Prng;
  private readonly versionsByApi: ReadonlyMap<number, readonly [number, number]>;
  private readonly habits = new Map<string, unknown>();

  constructor(seed: number, setup: Setup, profile: string) {
    this.prng = new Prng(seed);
    this.setup = setup;
    this.profile = profile;
    this.versionsByApi = parseKafkaRelease(setup.release).versionsByApi;
    this.mistakeRate = this.pick(0.03, 0.06, 0.12);
  }

  get isCluster(): boolean {
    return this.setup.nodeCount > 1;
  }

  get isOlderRelease(): boolean {
    return this.setup.release === OLDER_KAFKA;
  }

  /** Adds a request, unless the release does not serve it. */
  add<A extends ApiName>(api: A, request: SymbolicRequest<A>, options: StepOptions = {}): void {
    const { v = this.version(api), actor } = options;
    if (!this.serves(api, v)) return;
    const isMisrouted = this.isCluster && this.chance(this.mistakeRate) ? true : undefined;
    this.steps.push({
      api,
      v,
      actor,
      isMisrouted,
      request: fitToVersion(api, v, request as object),
    });
  }

  serves(api: ApiName, version: number): boolean {
    const [min, max] = this.versionsOf(api);
    return version >= min && version <= max;
  }

  /** Returns a version in this range that the release serves, often the latest. Returns -1 if there is none. */
  version(api: ApiName, from = 0, to: number = Number.POSITIVE_INFINITY): number {
    const served = this.versionsOf(api);
    const [min, max] = [Math.max(served[0], from), Math.min(served[1], to)];
    if (min > max) return -1;
    return this.chance(0.4) ? max : min + this.prng.below(max - min + 1);
  }

  /** Makes a choice once, and keeps to it for the whole sequence, as a client keeps to its settings. */
  habit<Value>(name: string, choose: () => Value): Value {
    if (!this.habits.has(name)) this.habits.set(name, choose());
    return this.habits.get(name) as Value;
  }

  dropHabit(name: string): void {
    this.habits.delete(name);
  }

  chance(probability: number): boolean {
    return this.prng.chance(probability);
  }

  below(bound: number): number {
    return this.prng.below(bound);
  }

  pick<const Values extends readonly unknown[]>(...values: Values): Values[number] {
    return values[this.prng.below(values.length)];
  }

  /** Returns the first value or, as a mistake, one of the others. */
  mostly<const Values extends readonly unknown[]>(...values: Values): Values[number] {
    return this.chance(this.mistakeRate) ? this.pick(...values.slice(1)) : values[0];
  }

  /** Returns the first value in three of four calls, and otherwise one of the others. */
  sometimes<const Values extends readonly unknown[]>(...values: Values): Values[number] {
    return this.chance(0.25) ? this.pick(...values.slice(1)) : values[0];
  }

  /** Returns a few elements. As a mistake, there is none, or a key is repeated. */
  some<Element>(make: () => Element, counts: readonly number[] = [1, 1, 1, 1, 2, 2, 3]): Element[] {
    const elements = Array.from({ length: this.chance(0.015) ? 0 : this.pick(...counts) }, make);
    if (this.chance(this.mistakeRate / 2)) return elements;
    return [...new Map(elements.map((element) => [keyOf(element), element])).values()];
  }

  /** Returns one of the two topics with which every sequence starts. */
  existingTopic(): string {
    return this.pick('~a', '~a', '~a', '~b');
  }

  topic(): string {
    return this.mostly(this.existingTopic(), '~c', '~c', '~missing', '~missing', '~bad name', '');
  }

  /** Returns a topic's name and id, of which a request's version keeps one. */
  named(name: string = this.topic()): { name: string; topicId: string } {
    return { name, topicId: this.mostly(`$id:${name}`, `$old:${name}`) };
  }

  partition(): number {
    return this.mostly(this.pick(0, 0, 0, 1), 2, 7, -1);
  }

  partitions(): number[] {
    return this.some(() => this.partition());
  }

  offset(): number {
    return this.pick(0, 0, 0, 1, 2, 3, 5, 8, this.mostly(0, -1, -2, 1000));
  }

  leaderEpoch(): number {
    return this.mostly(this.pick(-1, 0), 1, 5);
  }

  group(): string {
    return this.mostly(this.pick('~g', '~g', '~g', '~g', '~h'), '~nogroup', '', '~with space');
  }

  private versionsOf(api: ApiName): readonly [min: number, max: number] {
    const [min, max] = this.versionsByApi.get(ApiKey[api]) ?? [0, -1];
    return [Math.max(min, FIRST_VERSIONS[api] ?? 0), max];
  }
}

function keyOf(element: unknown): string {
  const fields = typeof element === 'object' && element !== null ? Object.entries(element) : [];
  return JSON.stringify(
    fields.find(([name, value]) => KEY_FIELDS.test(name) && value !== null)?.[1] ?? element,
  );
}
