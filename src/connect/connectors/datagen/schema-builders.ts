/** A short notation for the Avro schemas of the quickstarts. */

export type Quickstart = { readonly schema: object; readonly keyField: string };

export const annotated = (type: string, properties: object): object => ({
  type,
  'arg.properties': properties,
});
export const range = (type: string, min: number, max: number): object =>
  annotated(type, { range: { min, max } });
export const counter = (type: string, start: number, step: number = 1): object =>
  annotated(type, { iteration: { start, step } });
export const pattern = (regex: string): object => annotated('string', { regex });
export const oneOf = (...options: string[]): object => annotated('string', { options });

export function record(name: string, fields: Readonly<Record<string, object | string>>): object {
  return {
    type: 'record',
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  };
}

export function quickstart(
  name: string,
  keyField: string,
  fields: Readonly<Record<string, object | string>>,
): Quickstart {
  return { schema: record(name, fields), keyField };
}

export const date = (type: object): object => ({ logicalType: 'date', ...type });
export const timestamp = (type: object): object => ({ logicalType: 'timestamp-millis', ...type });

/** A column of a table: its Avro type, and its value in each row. */
type Column = readonly [type: string, valueAt: (row: number) => unknown];

/** Returns a record type that chooses among fixed rows, so that a key always has the same values and joins find it. */
export function table(
  name: string,
  rowCount: number,
  columns: Readonly<Record<string, Column>>,
): object {
  const entries = Object.entries(columns);
  const options = Array.from({ length: rowCount }, (_, row) =>
    Object.fromEntries(entries.map(([field, [, valueAt]]) => [field, valueAt(row)])),
  );
  const types = Object.fromEntries(entries.map(([field, [type]]) => [field, type]));
  return { 'arg.properties': { options }, ...record(name, types) };
}

/** Returns a column of strings that repeats these values. */
export function cycle(values: readonly string[]): Column {
  return ['string', (row) => values[row % values.length]];
}

/** Returns a column of integers that are scattered from `min` up to `max`. */
export function scattered(min: number, max: number): Column {
  return ['int', (row) => min + ((row * 7919) % (max - min))];
}
