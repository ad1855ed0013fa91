/**
 * Records a scripted exchange about groups as one line per response, identically for this broker and Apache Kafka.
 * Random ids are replaced with stable names, and lists in hash order are sorted.
 */
import { errorName } from '../../../../src/protocol/error-codes.ts';
import type { ApiName } from '../../../simulator/messages.ts';
import type { Message, TcpClient } from '../../../support/tcp-client.ts';

const MEMBER_ID = /[\w.]*-?[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g;
/** Kafka returns these lists in hash order. */
const UNORDERED = new Set([
  'topicPartitions',
  'groups',
  'members',
  'partitions',
  'subscribedTopicNames',
  'partitionsByUserEndpoint',
  'activePartitions',
  'standbyPartitions',
]);

export class GroupConversationBase {
  readonly lines: string[] = [];
  protected readonly client: TcpClient;
  protected readonly aliases: Map<string, string> = new Map();

  protected constructor(client: TcpClient) {
    this.client = client;
  }

  protected async say(api: ApiName, version: number, body: Message): Promise<Message> {
    const response = await this.client.requestAny(api, version, body);
    const text = JSON.stringify(this.normalize('', response));
    this.lines.push(`${api} v${version} ${text}`);
    return response;
  }

  private normalize(key: string, value: unknown): unknown {
    if (key === 'errorCode') return errorName(value as number);
    // For messages that come from Java or a library, only the error code is compared.
    if (key === 'errorMessage' && /regular expression/.test(String(value))) return 'REGEX';
    if (Buffer.isBuffer(value)) return value.toString('hex');
    if (key === 'memberId' && String(value).length === 22) return 'UUID';
    if (typeof value === 'string') return this.named(value);
    if (Array.isArray(value)) {
      const items = value.map((item) => this.normalize('', item));
      return UNORDERED.has(key)
        ? items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
        : items;
    }
    if (typeof value !== 'object' || value === null) return value;
    const normalized: Message = {};
    for (const [name, field] of Object.entries(value)) {
      if (name !== 'throttleTimeMs') normalized[name] = this.normalize(name, field);
    }
    return normalized;
  }

  private named(text: string): string {
    return (
      this.aliases.get(text) ??
      text.replace(MEMBER_ID, (id) => {
        const alias = this.aliases.get(id) ?? `MEMBER-${this.aliases.size}`;
        this.aliases.set(id, alias);
        return alias;
      })
    );
  }
}
