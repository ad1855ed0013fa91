// Generated from ../schema/kafka-version by ../generator, do not edit.

/** The release of Apache Kafka that the tables were imported from, and that Odradek implements. */
export const KAFKA_VERSION = '4.4.0';
/** `KAFKA_VERSION` without its patch number. */
export const KAFKA_RELEASE = '4.4';
