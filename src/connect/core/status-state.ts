/** The contents of the status topic. `replay` is its only writer. */
import type { Status, StatusRecord } from './status-records.ts';

export class StatusState {
  private readonly statuses = {
    connector: new Map<string, Status>(),
    task: new Map<string, Status>(),
  };
  private readonly topicsByConnector: Map<string, Set<string>> = new Map();

  /** Returns the statuses by connector name or by task id. */
  of(type: 'connector' | 'task'): ReadonlyMap<string, Status> {
    return this.statuses[type];
  }

  /** The topics that each connector has used. */
  get topics(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.topicsByConnector;
  }

  replay(record: StatusRecord): void {
    if (record.type !== 'topic') {
      if (record.status === null) this.statuses[record.type].delete(record.id);
      else this.statuses[record.type].set(record.id, record.status);
      return;
    }
    const topics = this.topicsByConnector.get(record.connector) ?? new Set<string>();
    if (record.use === null) topics.delete(record.topic);
    else topics.add(record.topic);
    if (topics.size === 0) this.topicsByConnector.delete(record.connector);
    else this.topicsByConnector.set(record.connector, topics);
  }
}
