export function descendantsOf(pid: number): number[];
