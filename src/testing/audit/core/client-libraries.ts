/** Recognizes the library behind each client id, so that a fix names that library's settings. */
import { RecentItems } from '../../../base/collections/recent-items.ts';

export type ClientLibrary =
  | 'java'
  | 'librdkafka'
  | 'kafkajs'
  | 'python'
  | 'franz-go'
  | 'sarama'
  | 'kafka-go';

const CLIENT_IDS_MAX = 10_000;
/** kafkajs reports no software name (KIP-511), and is the only common client that begins with this version. */
const KAFKAJS_API_VERSIONS_VERSION = 2;
/** Each pattern matches a library's software name and its default client id. */
const PATTERNS: readonly (readonly [ClientLibrary, RegExp])[] = [
  ['java', /^apache-kafka-java$/],
  ['librdkafka', /rdkafka|^confluent-kafka/],
  ['kafkajs', /^kafkajs$/],
  ['python', /^(?:kafka-python|aiokafka)/],
  ['franz-go', /^kgo$/],
  ['sarama', /^sarama$/],
  ['kafka-go', /segmentio\/kafka-go/],
];

export class ClientLibraries {
  /** Null if the library is unknown, or if several share the client id. */
  private readonly byClientId: RecentItems<ClientLibrary | null> = new RecentItems(CLIENT_IDS_MAX);

  onApiVersions(clientId: string, version: number, softwareName: string): void {
    const isKafkajs = version === KAFKAJS_API_VERSIONS_VERSION;
    if (softwareName === '' && !isKafkajs) return;
    const library = isKafkajs ? (libraryNamed(clientId) ?? 'kafkajs') : libraryNamed(softwareName);
    const known = this.byClientId.find(clientId);
    this.byClientId.put(clientId, known === undefined || known === library ? library : null);
  }

  of(clientId: string): ClientLibrary | null {
    return this.byClientId.find(clientId) ?? libraryNamed(clientId);
  }
}

function libraryNamed(name: string): ClientLibrary | null {
  return PATTERNS.find(([, pattern]) => pattern.test(name))?.[0] ?? null;
}
