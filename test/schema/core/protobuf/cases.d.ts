export const RECORDED_ANSWERS: URL;
export const INVALID_FILES: [text: string, reason: string][];
export function sampleSets(): Record<string, Record<string, string>>;
