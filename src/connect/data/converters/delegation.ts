/** Lets a built-in converter pass values on to another converter, which the worker finds and creates. It is not a public API. */
import type { Converter, ConverterPlugin, ConverterRole } from '../plugin.ts';

export type Delegation = {
  /** The setting that names the delegate's class. It is also the prefix of the delegate's settings. */
  readonly key: string;
  /** Returns the converter to use in place of the one that the plug-in creates. */
  wrap(delegate: Converter): Converter;
};

export type DelegatingPlugin = ConverterPlugin & { readonly delegation: Delegation };

/** As in Debezium, a header converter has no delegate. */
export function delegationOf(plugin: ConverterPlugin, role: ConverterRole): Delegation | undefined {
  return role === 'header' ? undefined : (plugin as Partial<DelegatingPlugin>).delegation;
}

/** A converter in Java works on batches, so a built-in one cannot call it. */
export const JAVA_DELEGATE: string =
  'A converter in Java can be the delegate only of the Java class. ' +
  'Install it with "odradek install io.debezium:debezium-connector-postgres:3.7.1.Final".';
