/**
 * The broker config for tests that write fixed timestamps in the past. Without it, the first retention check deletes their
 * records 30 seconds after startup, so the tests fail only on a slow machine. Topics keep their default configs.
 */
export const POSTPONED_RETENTION = { 'log.initial.task.delay.ms': '86400000' } as const;
