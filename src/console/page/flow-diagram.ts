/** Lays out the flow diagram: producers on the left, topics in the middle, consumers on the right. */
import type { FlowClient, FlowView, GroupSummary } from '../api-types.ts';
import { lagOfTopics } from './groups/lag-history.ts';
import type { Rates } from './rates.ts';

export type Line = {
  /** The row where the line starts in the left column. `to` is its row in the right column. */
  readonly from: number;
  readonly to: number;
  /** Records per second, or null if the rate is not known yet. */
  readonly rate: number | null;
};

export type Card = {
  readonly key: string;
  readonly page: 'topics' | 'groups' | 'why';
  readonly name: string;
  readonly note: string;
  readonly rate: number | null;
  /** The committed lag of a group. Null if it is unknown, and for other cards. */
  readonly lag: number | null;
};

export type FlowDiagram = {
  readonly writers: readonly Card[];
  readonly topics: readonly Card[];
  readonly readers: readonly Card[];
  readonly written: readonly Line[];
  readonly read: readonly Line[];
};

export function layOutFlow({ clients, groups, topicRates }: FlowView, rates: Rates): FlowDiagram {
  const writers = clients.filter(({ writes }) => writes.length > 0);
  const reading = groups.filter(({ topics }) => topics.length > 0);
  const inGroups = new Set(reading.flatMap(({ topics }) => topics.map(({ topic }) => topic)));
  const alone = clients.filter(({ reads }) => reads.some((it) => !inGroups.has(it)));
  const names = [
    ...writers.flatMap(({ writes }) => writes.map(({ topic }) => topic).sort()),
    ...[...inGroups, ...alone.flatMap(({ reads }) => reads)].sort(),
  ];
  // Topics follow their producers, and groups their topics, so that few lines cross. Empty groups come last.
  const topics = [...new Set(names)];
  const rowOf = (group: GroupSummary): number =>
    group.topics.reduce((sum, { topic }) => sum + topics.indexOf(topic), 0) / group.topics.length +
    (group.state === 'Empty' ? topics.length : 0);
  const rows = new Map(reading.map((it) => [it, rowOf(it)]));
  reading.sort((a, b) => rows.get(a)! - rows.get(b)!);
  const rateByTopic = new Map(topicRates.map(({ name, rate }) => [name, rate]));
  const written = writers.flatMap((client, from) =>
    client.writes.map(({ topic, records }) => {
      const rate = rates.note(`${keyOf(client)} writes ${topic}`, records);
      return { from, to: topics.indexOf(topic), rate };
    }),
  );
  const readByGroups = reading.flatMap((group, to) =>
    group.topics.map(({ topic, done }) => {
      return {
        from: topics.indexOf(topic),
        to,
        rate: rates.note(`${group.groupId} reads ${topic}`, done),
      };
    }),
  );
  const readAlone = alone.flatMap(({ reads }, i) =>
    reads.map((topic) => ({ from: topics.indexOf(topic), to: reading.length + i, rate: null })),
  );
  const read = [...readByGroups, ...readAlone];
  return {
    writers: writers.map((it, i) =>
      clientCard(it, sumOf(written.filter(({ from }) => from === i))),
    ),
    topics: topics.map((name) => ({
      key: name,
      page: 'topics',
      name,
      note: '',
      rate: rateByTopic.get(name) ?? null,
      lag: null,
    })),
    readers: [
      ...reading.map((it, i) => groupCard(it, sumOf(read.filter(({ to }) => to === i)))),
      ...alone.map((it) => clientCard(it, null)),
    ],
    written,
    read,
  };
}

function keyOf({ clientId, host }: FlowClient): string {
  return JSON.stringify([clientId, host]);
}

function clientCard(client: FlowClient, rate: number | null): Card {
  const { clientId, software, writes } = client;
  const codecs = [...new Set(writes.flatMap((it) => it.codecs))].filter((it) => it !== 'none');
  const note = [software, ...codecs].filter((it) => it !== '').join(' · ');
  return { key: keyOf(client), page: 'why', name: clientId, note, rate, lag: null };
}

function groupCard({ groupId, state, topics }: GroupSummary, rate: number | null): Card {
  const lag = lagOfTopics(topics);
  return { key: `group ${groupId}`, page: 'groups', name: groupId, note: state, rate, lag };
}

function sumOf(lines: readonly Line[]): number | null {
  return lines.reduce<number | null>(
    (sum, { rate }) => (rate === null ? sum : (sum ?? 0) + rate),
    null,
  );
}
