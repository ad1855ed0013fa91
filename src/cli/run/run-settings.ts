/** The settings of `odradek run`. */
import type { OptionValues } from 'commander';
import type { AuditSettings } from './audit-options.ts';
import type { BrokerSource } from './broker-watch.ts';
import type { Variable } from './run-environment.ts';

export type RunSettings = {
  /** The parsed options that describe the broker. */
  readonly options: OptionValues;
  readonly variables: readonly Variable[];
  /** Whether the broker logs to standard error. Otherwise its log appears only after a failure. */
  readonly showsLog: boolean;
  /** Null without `--audit`. */
  readonly audit: AuditSettings | null;
  readonly source?: BrokerSource | undefined;
};
