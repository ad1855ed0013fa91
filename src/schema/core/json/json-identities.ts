import {
  isJsonObject,
  type Json,
  printJson,
  sortedByName,
} from '../../../base/json/lossless-json.ts';

/**
 * Assigns each JSON value a number, the same for values that differ only in the order of object members. Each value is
 * visited once, however many others contain it.
 */
export class JsonIdentities {
  private readonly byContent: Map<string, number> = new Map();
  private readonly byValue: Map<Json, number> = new Map();

  of(value: Json): number {
    const known = this.byValue.get(value);
    if (known !== undefined) return known;
    const content = this.contentOf(value);
    const identity = this.byContent.get(content) ?? this.byContent.size;
    this.byContent.set(content, identity);
    if (typeof value === 'object') this.byValue.set(value, identity);
    return identity;
  }

  private contentOf(value: Json): string {
    if (Array.isArray(value)) return `[${value.map((item) => this.of(item)).join(',')}]`;
    if (!isJsonObject(value)) return printJson(value);
    const members = sortedByName(value).map(
      ([name, each]) => `${JSON.stringify(name)}:${this.of(each)}`,
    );
    return `{${members.join(',')}}`;
  }
}
