/** Whether the value is an object other than null or an array, such as a JSON object from `JSON.parse`. */
export function isObject(value: unknown): value is { [name: string]: unknown } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
