const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'];

/** Formats a size with one decimal, in units of 1024: `512 B`, `1.5 MB`. */
export function byteSizeText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${Number(value.toFixed(1))} ${UNITS[unit]}`;
}
