/** Returns a free port of `localhost`. No other caller on this machine gets the same port until this process exits. */
export function freePort(): Promise<number>;

/** Returns `count` ports, as `freePort` does. They need not be consecutive. */
export function freePorts(count: number): Promise<number[]>;
