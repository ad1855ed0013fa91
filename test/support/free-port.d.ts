/** Returns a free port. No port is returned twice, because its server may not be listening yet. */
export function freePort(): Promise<number>;
