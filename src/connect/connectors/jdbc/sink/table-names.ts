/** Derives the table of a record from its topic, and keeps topics apart whose names the database would not tell apart. */
import type { Struct } from '../../../data/data.ts';
import { ConnectError } from '../../../data/errors.ts';
import type { SinkRecord } from '../../../data/record.ts';
import { type Dialect, type TableName, tableText } from '../dialect.ts';
import type { DatabaseAddress } from '../url/jdbc-url.ts';
import { type SinkOptions, TOPIC_PLACEHOLDER } from './sink-options.ts';

/** PostgreSQL cuts a longer name without an error. */
const POSTGRES_NAME_BYTES = 63;

export class TableNames {
  private readonly options: SinkOptions;
  private readonly dialect: Dialect;
  private readonly database: string;
  /** The topics that lead to each table. Those of the subscription count only while no transform renames them. */
  private readonly consumed = new Map<string, Set<string>>();
  private readonly written = new Map<string, string>();
  private readonly tables = new Map<string, TableName>();

  constructor(options: SinkOptions, dialect: Dialect, address: DatabaseAddress) {
    this.options = options;
    this.dialect = dialect;
    this.database = address.kind === 'sqlite' ? '' : address.database;
    for (const topic of options.topics) this.addConsumedTopic(topic);
  }

  addConsumedTopic(topic: string): void {
    const id = this.identify(this.format(topic));
    this.consumed.set(id, (this.consumed.get(id) ?? new Set<string>()).add(topic));
    this.tables.clear();
  }

  /**
   * Returns null if the name needs a missing source block. A tombstone has none, but follows a delete event.
   * Throws `ConnectError` if another topic would write to the same table by accident.
   */
  tableOf({ topic, origin }: SinkRecord, envelope: Struct | null): TableName | null {
    const known = this.tables.get(topic);
    if (known !== undefined) return known;
    const text = this.format(topic);
    if (this.options.flavor === 'debezium' && text.includes('${source.')) {
      const source = envelope?.get('source') as Struct | undefined;
      if (source === undefined) return null;
      return this.parse(text.replace(/\$\{source\.(\w+)\}/g, (_, it) => String(source.get(it))));
    }
    if (this.options.tableFormat.includes(TOPIC_PLACEHOLDER))
      this.claim(text, topic, topic === origin.topic);
    const table = this.parse(text);
    this.tables.set(topic, table);
    return table;
  }

  private claim(text: string, topic: string, isConsumedName: boolean): void {
    const id = this.identify(text);
    const topics = [this.written.get(id), ...((isConsumedName && this.consumed.get(id)) || [])];
    const other = topics.find((it) => it !== undefined && it !== topic);
    const remedy = 'Rename the topics with a RegexRouter transform.';
    const table = tableText(this.parse(text));
    if (other !== undefined)
      throw new ConnectError(
        `The topics ${other} and ${topic} would share the table ${table}. ${remedy}`,
      );
    const prefix = text.split('.').slice(0, -2).join('.');
    if (prefix !== '' && prefix !== this.database && !this.options.knowsAllTopics) {
      throw new ConnectError(
        `The table ${table} omits the start of the topic ${topic}, so a topic of another task could share it. ` +
          `${remedy} Or list them in topics, or set tasks.max=1.`,
      );
    }
    this.written.set(id, topic);
  }

  private format(topic: string): string {
    const name = this.options.flavor === 'debezium' ? topic.replaceAll('.', '_') : topic;
    return this.options.tableFormat.replaceAll(TOPIC_PLACEHOLDER, () => name);
  }

  /** Only the last two parts of a name count. */
  private parse(text: string): TableName {
    const folded = this.options.foldsNames ? this.dialect.fold(text) : text;
    const [name, schema = null] = folded.split('.').reverse();
    return { schema, name: name! };
  }

  /** Returns the same text for the names of one table. */
  private identify(text: string): string {
    const { schema, name } = this.parse(text);
    if (this.dialect.kind === 'sqlite') return `${schema ?? 'main'}.${name}`.toLowerCase();
    if (this.dialect.kind === 'mysql') return `${schema ?? this.database}.${name}`;
    return `${schema}.${Buffer.from(name).toString('latin1', 0, POSTGRES_NAME_BYTES)}`;
  }
}
