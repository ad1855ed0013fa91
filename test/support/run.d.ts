export const root: string;
export function findProgram(name: string): string | undefined;
