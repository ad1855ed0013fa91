export function isBuildCurrent(): boolean;
export function markBuilt(startedAt: Date): void;
/** Returns the commit from which dist/ was built, or null if it is unknown. */
export function builtCommit(): string | null;
