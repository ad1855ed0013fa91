export function keptPackages(name: string, specs: readonly string[]): Promise<string>;
