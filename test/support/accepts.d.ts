/** Returns whether `HOST:PORT` accepts TCP connections. */
export function accepts(address: string): Promise<boolean>;

/** Returns whether a connection to `HOST:PORT` fails with ECONNREFUSED. Any other error gives false. */
export function refuses(address: string): Promise<boolean>;
