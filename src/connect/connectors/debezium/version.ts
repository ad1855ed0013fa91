/** The release of Debezium with which this implementation is compared. Change events carry it in `source.version`. */
export const DEBEZIUM_VERSION = '3.7.1.Final';
