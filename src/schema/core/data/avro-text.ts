/** Prints binary Avro as JSON, in either view. Numbers keep all their digits. */
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import type { AvroFixed } from '../avro/avro-type.ts';
import type { AvroPlan } from './avro-plan.ts';
import { DataReader } from './data-reader.ts';
import { type JsonWriter, Mark, printedJson } from './json-writer.ts';
import type { View } from './view.ts';

/** @throws InvalidRecordError */
export function printAvro(plan: AvroPlan, payload: Buffer, view: View): Buffer {
  return printedJson((out) => {
    const from = new DataReader(payload);
    const printer = new Printer(from, out, view);
    // A schema that is only `bytes` has no length prefix in Confluent's serializers.
    if (plan.kind === 'bytes') printer.binary(plan, from.rest());
    else printer.print(plan);
    from.end();
  });
}

class Printer {
  private readonly from: DataReader;
  private readonly out: JsonWriter;
  private readonly isNatural: boolean;
  private readonly formatsTimes: boolean;
  private readonly namesBranches: boolean;

  constructor(from: DataReader, out: JsonWriter, view: View) {
    this.from = from;
    this.out = out;
    this.isNatural = view !== 'encoded';
    this.formatsTimes = view !== 'encoded' && view.hasNumericTimes !== true;
    this.namesBranches = view === 'encoded' || view.namesBranches === true;
  }

  print(plan: AvroPlan): void {
    const { from, out } = this;
    switch (plan.kind) {
      case 'string':
        this.string();
        return;
      case 'int':
      case 'long': {
        const value = from.zigzag();
        const natural = this.formatsTimes ? (plan.logical?.format(value) ?? null) : null;
        if (natural === null) out.integer(value);
        else out.text(natural);
        return;
      }
      case 'union':
        this.union(plan);
        return;
      case 'record':
        this.record(plan);
        return;
      case 'double':
        out.number(from.doubleLE(), true);
        return;
      case 'boolean':
        out.text(from.byte() === 0 ? 'false' : 'true');
        return;
      case 'null':
        out.text('null');
        return;
      case 'enum':
        out.bytes(plan.labels[from.choice(plan.labels.length, 'symbol')]!);
        return;
      case 'float':
        out.number(shortestFloat(from.floatLE()), true);
        return;
      case 'array':
      case 'map':
        this.items(plan.parts[0]!, plan.kind === 'map');
        return;
      case 'bytes':
        this.binary(plan, from.sized());
        return;
      case 'fixed':
        this.binary(plan, from.take((plan.type as AvroFixed).sizeBytes));
    }
  }

  binary({ logical }: AvroPlan, bytes: Buffer): void {
    const natural = this.isNatural ? (logical?.format(bytes) ?? null) : null;
    if (natural === null) this.out.latin1String(bytes);
    else this.out.text(natural);
  }

  private string(): void {
    const { from } = this;
    this.out.string(from.bytes, from.skip(from.length()), from.position);
  }

  private record({ parts, labels }: AvroPlan): void {
    const { out } = this;
    out.byte(Mark.OPEN_BRACE);
    for (let at = 0; at < parts.length; at++) {
      if (at > 0) out.byte(Mark.COMMA);
      out.bytes(labels[at]!);
      this.print(parts[at]!);
    }
    out.byte(Mark.CLOSE_BRACE);
  }

  private union({ parts, labels, nullIndex, soleIndex }: AvroPlan): void {
    const { out } = this;
    const index = this.from.choice(parts.length, 'branch of a union');
    const isNamed = index !== nullIndex && (this.namesBranches || soleIndex < 0);
    if (isNamed) {
      out.byte(Mark.OPEN_BRACE);
      out.bytes(labels[index]!);
    }
    this.print(parts[index]!);
    if (isNamed) out.byte(Mark.CLOSE_BRACE);
  }

  private items(item: AvroPlan, isMap: boolean): void {
    const { from, out } = this;
    out.byte(isMap ? Mark.OPEN_BRACE : Mark.OPEN_BRACKET);
    let isFirst = true;
    for (let left = from.blockCount(); left > 0; left = left - 1 || from.blockCount()) {
      if (!isFirst) out.byte(Mark.COMMA);
      isFirst = false;
      if (isMap) {
        this.string();
        out.byte(Mark.COLON);
      }
      this.print(item);
    }
    out.byte(isMap ? Mark.CLOSE_BRACE : Mark.CLOSE_BRACKET);
  }
}
