export function compileSources(root: string, textOf?: (name: string) => string | undefined): void;
export function declarationsOf(path: string): string;
