export const isRoot: boolean;
export const cacheDirectory: string;
export function installFromCondaForge(...packages: readonly string[]): string;
export function installFromDebian(...packages: readonly string[]): boolean;
export function postgresPrograms(): string;
export function mysqlProgram(): string;
export function sqliteDriverProject(name?: string, version?: string): string;
export function mariadbPrograms(): { server: string; initializer: string };
