/**
 * Determines the type of a CSV column from all its cells. A column has one format throughout, so that a field has the
 * same JSON type in every record. Where two readings are possible and nothing in the file decides, it throws.
 * With a schema, the type is given, and only the spelling of numbers and dates remains to be determined.
 */
import { quoteJson } from '../base/json/quote-json.ts';
import { UserError } from '../base/user-error.ts';
import type { CellFormat } from './cell-formats.ts';
import type { DeclaredType } from './schema-formats.ts';

type Cell = { readonly line: number; readonly text: string };

/** Matches codes that consist of digits but are not quantities, such as `007`, `+4930123456` and `12E3`. */
const CODE = /^(?:(?:0\d|\+\d)[\d ]*|\d+e\d+)$/i;

/** Matches the days since 1900 that spreadsheets store for the dates of 1982 to 2064. */
const DATE_SERIAL = /^[3-5]\d{4}(?:[.,]\d+)?$/;
const DATE_NAME = /(?:^|[\W_])(?:date|datum|fecha)(?:$|[\W_])|^(?:birth)?day$|[\W_](?:at|on)$/i;

/** Matches what Excel saves of a number with 12 digits or more, such as an id: only its first six digits. */
const ROUNDED = /^\d[.,]\d{1,5}E\+(?:1[1-9]|2\d)$/;

/** Returns true for a name such as `id`, `order_id` or `orderId`. */
export function isIdName(name: string): boolean {
  return /(?:^|[\W_])(?:id|key|ean|gtin|isbn|sku)$/i.test(name) || /[a-z]I[dD]$/.test(name);
}

/** How well the cells of a column fit one format. */
type Fit = {
  readonly format: CellFormat;
  count: number;
  firstMisfit: Cell | null;
  /** The first cell that this format changes. */
  firstChange: Cell | null;
};

export class ColumnTypeInference {
  readonly name: string;
  /** The number of cells that have a value. */
  cellCount = 0;
  private readonly fits: readonly Fit[];
  /** The first cell to which two formats give different values. */
  private firstAmbiguous: Cell | null = null;
  private firstWarning: string | null = null;
  private hasCodes = false;
  private hasOnlyDateSerials: boolean;
  /** The type that a schema gives the column, or null if there is no schema. */
  private readonly declaredType: DeclaredType | null;
  /** Whether the cells identify something, so that a rounded one is wrong. */
  private readonly isId: boolean;

  constructor(
    name: string,
    formats: readonly CellFormat[],
    declaredType: DeclaredType | null = null,
    isId: boolean = false,
  ) {
    this.isId = isId;
    this.name = name;
    this.declaredType = declaredType;
    this.hasOnlyDateSerials = declaredType === null && DATE_NAME.test(name);
    this.fits = formats.map((format) => ({
      format,
      count: 0,
      firstMisfit: null,
      firstChange: null,
    }));
  }

  add(text: string, line: number): void {
    this.cellCount++;
    if (ROUNDED.test(text)) this.onRounded(text, line);
    this.hasCodes ||= CODE.test(text);
    this.hasOnlyDateSerials &&= DATE_SERIAL.test(text);
    let previous: string | null = null;
    for (const fit of this.fits) {
      // A format that has fit less than half of a thousand cells no longer affects the result.
      if (fit.firstMisfit !== null && this.cellCount > 1000 && 2 * fit.count < this.cellCount)
        continue;
      const value = fit.format.convert(text);
      if (value === null) fit.firstMisfit ??= { line, text };
      else {
        fit.count++;
        if (fit.firstChange === null && value !== text && value !== quoteJson(text))
          fit.firstChange = { line, text };
        if (previous !== null && previous !== value) this.firstAmbiguous ??= { line, text };
        previous = value;
      }
    }
    if (this.declaredType !== null && this.fits.every((it) => it.firstMisfit !== null)) {
      const hint = this.fits.some((it) => it.format.convert(text) !== null)
        ? ' in the format of the lines above'
        : '';
      const { name, purpose } = this.declaredType;
      const type = purpose === undefined ? name : `${name} for ${purpose}`;
      throw new UserError(
        `line ${line}: "${text.slice(0, 100)}" in column ${this.name} is not a valid ${type}${hint}: ` +
          this.declaredType.advise(text),
      );
    }
  }

  /** The first cell that the formats of `formats` read differently, or null if there is no such choice. */
  get ambiguous(): Cell | null {
    return this.formats.length > 1 ? this.firstAmbiguous : null;
  }

  /** The formats that every cell fits. */
  get formats(): CellFormat[] {
    return this.fits
      .filter(({ count }) => count > 0 && count === this.cellCount)
      .map(({ format }) => format);
  }

  /**
   * Returns the column's format, or null for text.
   *
   * @param likely The options of the formats that the rest of the file suggests.
   */
  decide(likely: readonly string[]): CellFormat | null {
    const { formats, firstAmbiguous } = this;
    if (formats.length === 0) {
      this.checkNotMixed();
      return null;
    }
    if (this.hasOnlyDateSerials) {
      throw new UserError(
        `column ${this.name} holds a spreadsheet's serial numbers instead of dates: ` +
          'format the column as dates and save the file again, or keep the digits with --text-column',
      );
    }
    if (formats.length === 1 || firstAmbiguous === null) return formats[0]!;
    const suggested = formats.filter((format) => likely.includes(format.option));
    if (suggested.length === 1) return suggested[0]!;
    const { line, text } = firstAmbiguous;
    const readings = formats.map((format) => `${format.convert(text)} (${format.option})`);
    throw new UserError(
      `line ${line}: "${text}" in column ${this.name} is ambiguous: it is ${readings.join(' or ')}`,
    );
  }

  /** Describes the column's type, with an example of how `format` rewrites its cells or of a reading that was assumed. */
  describe(format: CellFormat | null): string {
    const type = this.declaredType?.name ?? format?.type ?? 'text';
    const { ambiguous } = this;
    const example = ambiguous ?? this.fits.find((fit) => fit.format === format)?.firstChange;
    if (format === null || !example) return `${this.name} (${type})`;
    const change = `"${example.text}" becomes ${format.convert(example.text)}`;
    return `${this.name} (${type}: ${change}${ambiguous === null ? '' : `, assuming ${format.option}`})`;
  }

  /** What the user should know about the column's cells, although they are valid. */
  get warnings(): string[] {
    return this.firstWarning === null ? [] : [this.firstWarning];
  }

  /** A quantity may be meant as it is written, so only an id is an error. */
  private onRounded(text: string, line: number): void {
    const finding = `line ${line}: "${text}" in column ${this.name} looks like a long number that a spreadsheet has rounded`;
    if (this.isId) {
      throw new UserError(
        `${finding}: export the column again as text, or keep the cell as it is with --text-column`,
      );
    }
    this.firstWarning ??= `warning: ${finding}: if it is an id, export the column again as text`;
  }

  /** Throws if most cells are numbers. The others are then probably a units row, a totals row or `n/a`. */
  private checkNotMixed(): void {
    const [best] = this.fits
      .filter(({ format }) => format.type === 'number')
      .sort((a, b) => b.count - a.count);
    if (best === undefined || this.hasCodes || 2 * best.count <= this.cellCount) return;
    const { line, text } = best.firstMisfit!;
    throw new UserError(
      `line ${line}: column ${this.name} has numbers, but "${text.slice(0, 100)}" is not one: correct or remove the line, ` +
        'name a missing value with --null-value, or read the column as text with --text-column',
    );
  }
}
