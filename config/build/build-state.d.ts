export function isBuildCurrent(): boolean;
export function markBuildCurrent(): void;
