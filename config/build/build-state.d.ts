export function isBuildCurrent(): boolean;
export function markBuilt(startedAt: Date): void;
