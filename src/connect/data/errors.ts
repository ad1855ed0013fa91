/** The errors of Kafka Connect. `javaClass` is the name that task traces and dead-letter headers show. */

/** The base class of all Connect errors. Thrown from a task, it fails the task. */
export class ConnectError extends Error {
  override readonly name: string = 'ConnectError';
  readonly javaClass: string = 'org.apache.kafka.connect.errors.ConnectException';
}

/** A value does not match its schema, or a record cannot be converted or transformed. */
export class DataError extends ConnectError {
  override readonly name: string = 'DataError';
  override readonly javaClass: string = 'org.apache.kafka.connect.errors.DataException';
}

/** A temporary failure. The worker repeats the operation: `put` receives the same records again. */
export class RetriableError extends ConnectError {
  override readonly name: string = 'RetriableError';
  override readonly javaClass: string = 'org.apache.kafka.connect.errors.RetriableException';
}

/** A plug-in's configuration is invalid. */
export class ConnectConfigError extends ConnectError {
  override readonly name: string = 'ConnectConfigError';
  override readonly javaClass: string = 'org.apache.kafka.common.config.ConfigException';
  /** The setting at fault, or null if the error concerns several settings. */
  readonly key: string | null;

  constructor(message: string, key: string | null = null) {
    super(message);
    this.key = key;
  }
}
