/** Writes a properties file without escaping anything, and returns its path. */
export function writeProperties(file: string, properties: object): string;
