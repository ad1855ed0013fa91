export function findCommit(root: string): string | null;
export function writeCommit(root: string, commit: string): void;
