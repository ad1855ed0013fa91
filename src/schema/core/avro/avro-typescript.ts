/**
 * Prints the TypeScript types of the values that `decodeAvroValue` returns for a schema.
 *
 * Generators such as `@ovotech/avro-ts` describe the values of the library `avsc` instead. Their types for `long`,
 * `bytes`, `fixed` and unions would compile, and then differ from the values at run time.
 */
import { logicalTypeOf } from '../data/avro-logical-types.ts';
import {
  type AvroDefinition,
  type AvroEnum,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
  soleBranch,
} from './avro-type.ts';

type Declared = AvroRecord | AvroEnum;

const DURATION = '{ months: number; days: number; milliseconds: number }';

/** Returns a module that exports a type for each record and enum. A schema that is neither is exported as `Value`. */
export function printTypeScript(schema: AvroType, hasNumericTimes: boolean): string {
  return new Printer(hasNumericTimes).module(definitionOf(schema));
}

class Printer {
  private readonly hasNumericTimes: boolean;
  /** The types that have been used so far, each of which needs a declaration. */
  private readonly nameByType: Map<Declared, string> = new Map();
  private readonly takenNames: Set<string> = new Set();

  constructor(hasNumericTimes: boolean) {
    this.hasNumericTimes = hasNumericTimes;
  }

  module(root: AvroDefinition): string {
    const declarations: string[] = [];
    if (root.kind === 'record' || root.kind === 'enum') this.nameOf(root);
    else {
      this.takenNames.add('Value');
      declarations.push(`export type Value = ${this.expression(root)};`);
    }
    // The loop also visits the types that a declaration adds to the map.
    for (const [type, name] of this.nameByType) {
      declarations.push(`${docComment(type.doc, '')}export type ${name} = ${this.body(type)};`);
    }
    return declarations.join('\n\n');
  }

  private body(type: Declared): string {
    if (type.kind === 'enum') return type.symbols.map((it) => `'${it}'`).join(' | ') || 'never';
    const fields = type.fields.map(
      (it) => `${docComment(it.doc, '  ')}  ${it.name}: ${this.expression(it.type)};\n`,
    );
    return `{\n${fields.join('')}}`;
  }

  private expression(avro: AvroType): string {
    const type = definitionOf(avro);
    switch (type.kind) {
      case 'null':
      case 'boolean':
      case 'string':
        return type.kind;
      case 'float':
      case 'double':
        return 'number';
      case 'int':
      case 'long':
        return this.integer(type);
      case 'bytes':
      case 'fixed': {
        const isDuration = type.properties.get('logicalType') === 'duration';
        return isDuration && logicalTypeOf(type) !== null ? DURATION : 'string';
      }
      case 'array': {
        const items = this.expression(type.items);
        return items.includes(' | ') ? `(${items})[]` : `${items}[]`;
      }
      case 'map':
        return `{ [key: string]: ${this.expression(type.values)} }`;
      case 'union':
        return this.union(type);
      default:
        return this.nameOf(type);
    }
  }

  private integer(type: AvroDefinition): string {
    const logical = logicalTypeOf(type)?.type;
    if (logical !== undefined && !this.hasNumericTimes) return 'string';
    // A number holds every time of day, and the milliseconds of every `Date`.
    const isMilliseconds = logical?.kind === 'timestamp' && logical.epochDigits === 3;
    const isSafe = type.kind === 'int' || logical?.kind === 'time' || isMilliseconds;
    return isSafe ? 'number' : 'number | bigint';
  }

  private union(union: AvroUnion): string {
    const isPlain = soleBranch(union) !== null;
    const members = union.branches.map((branch) =>
      isPlain || branch.kind === 'null'
        ? this.expression(branch)
        : `{ ${propertyName(branchName(branch))}: ${this.expression(branch)} }`,
    );
    return members.join(' | ') || 'never';
  }

  /** The name is capitalized, so that it is no keyword. Types from different namespaces may need a number. */
  private nameOf(type: Declared): string {
    const known = this.nameByType.get(type);
    if (known !== undefined) return known;
    const base = type.name.name.replace(/^./, (first) => first.toUpperCase());
    let name = base;
    for (let number = 2; this.takenNames.has(name); number++) name = `${base}${number}`;
    this.takenNames.add(name);
    this.nameByType.set(type, name);
    return name;
  }
}

function propertyName(name: string): string {
  return /^\w+$/.test(name) ? name : `'${name.replace(/['\\]/g, '\\$&')}'`;
}

function docComment(doc: string | null, indent: string): string {
  if (doc === null) return '';
  return `${indent}/** ${doc.replace(/\s+/g, ' ').replaceAll('*/', '*\\/').trim()} */\n`;
}
