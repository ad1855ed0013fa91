/** Converts the cells of one column, once its format is known. */
import { quoteJson } from '../base/json/quote-json.ts';
import { UserError } from '../base/user-error.ts';
import type { FieldType } from '../schema/core/data/value-type.ts';
import type { CellFormat } from './cell-formats.ts';
import type { Row } from './csv-file.ts';
import { TYPE_NAMES } from './schema-formats.ts';

/** Returns the JSON object that has the cells of `columns`. */
export function objectOf(columns: readonly CsvColumn[], row: Row): string {
  let members = '';
  for (const column of columns) {
    const member = column.member(row);
    if (member !== null) members += members === '' ? member : `,${member}`;
  }
  return `{${members}}`;
}

export class CsvColumn {
  private readonly at: number;
  private readonly name: string;
  /** The format of the cells, or null for text. */
  private readonly format: CellFormat | null;
  private readonly field: FieldType | null;
  private readonly nullValue: string | undefined;
  private readonly label: string;

  constructor(
    at: number,
    name: string,
    format: CellFormat | null,
    field: FieldType | null,
    nullValue: string | undefined,
  ) {
    this.at = at;
    this.name = name;
    this.format = format;
    this.field = field;
    this.nullValue = nullValue;
    this.label = `${JSON.stringify(field?.name ?? name)}:`;
  }

  /** Returns the member of the row's JSON object, or null if an empty cell leaves the field to its default. */
  member(row: Row): string | null {
    const json = this.json(row);
    if (json !== null || this.field === null || this.field.isNullable) return this.label + json;
    if (this.field.isOptional) return null;
    const type = TYPE_NAMES[this.field.type.kind];
    throw new UserError(
      `line ${row.line}: column ${this.name} is empty, but its type, ${type}, is not nullable`,
    );
  }

  /** Returns the cell as JSON, or null if it is empty. */
  json(row: Row): string | null {
    const text = this.standardText(row);
    const isQuoted = this.format === null || this.format.type === 'date';
    return text !== null && isQuoted ? quoteJson(text) : text;
  }

  /** Returns the cell in its standard spelling, without quotes, or null if it is empty. */
  text(row: Row): string | null {
    const text = this.standardText(row);
    return this.format?.type === 'json' && text?.startsWith('"')
      ? (JSON.parse(text) as string)
      : text;
  }

  private standardText({ cells }: Row): string | null {
    const cell = cells[this.at] ?? '';
    if (cell === '' || cell === this.nullValue) return null;
    return this.format?.convert(cell) ?? cell;
  }
}
