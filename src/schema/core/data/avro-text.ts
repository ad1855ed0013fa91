/** Builds JSON text from decoded Avro data, in either view. Numbers keep all their digits. */
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import { type AvroRecord, type AvroType, type AvroUnion, branchName } from '../avro/avro-type.ts';
import type { AvroBuilder, AvroScalar, NonUnion } from './avro-decoder.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { isPlainBranch } from './avro-values.ts';
import type { View } from './view.ts';

/** The methods concatenate their parts, because `join` would copy each part once for every enclosing value. */
export class AvroTextBuilder implements AvroBuilder<string> {
  private readonly view: View;

  constructor(view: View) {
    this.view = view;
  }

  scalar(value: AvroScalar, type: NonUnion): string {
    if (typeof value === 'string') return JSON.stringify(value);
    if (value === null || typeof value === 'boolean') return String(value);
    if (type.kind === 'float') return numberText(shortestFloat(value as number));
    if (type.kind === 'double') return numberText(value as number);
    const { view } = this;
    const isEncoded =
      view === 'encoded' || (view.hasNumericTimes === true && typeof value !== 'object');
    const logical = isEncoded ? null : logicalTypeOf(type);
    const natural = logical?.format(typeof value === 'number' ? BigInt(value) : value) ?? null;
    if (natural !== null) return natural;
    return typeof value === 'object' ? JSON.stringify(value.toString('latin1')) : String(value);
  }

  array(items: string[]): string {
    let text = '';
    for (const item of items) text += text === '' ? item : `,${item}`;
    return `[${text}]`;
  }

  map(entries: [string, string][]): string {
    let text = '';
    for (const [name, value] of entries) text = withMember(text, name, value);
    return `{${text}}`;
  }

  record(fields: string[], type: AvroRecord): string {
    let text = '';
    for (let at = 0; at < fields.length; at++) {
      text = withMember(text, type.fields[at]!.name, fields[at]!);
    }
    return `{${text}}`;
  }

  union(value: string, branch: AvroType, type: AvroUnion): string {
    if (isPlainBranch(branch, type, this.view)) return value;
    return `{${withMember('', branchName(branch), value)}}`;
  }
}

function withMember(members: string, name: string, value: string): string {
  return `${members}${members === '' ? '' : ','}${JSON.stringify(name)}:${value}`;
}

/** Formats a float or double as JSON, like Java: with a decimal point, and with NaN and the infinities in quotes. */
function numberText(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  const text = Object.is(value, -0) ? '-0' : String(value);
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}
