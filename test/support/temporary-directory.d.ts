/**
 * Creates an empty directory outside the checkout, and returns its real path. `name` becomes part of that path.
 * The directory is removed after the test file's last hook, or in a suite when the process exits. So a module that
 * several test files import must not create one at its top level.
 */
export function temporaryDirectory(name?: string): string;

/** Removes the directories that `temporaryDirectory` has created. */
export function removeTemporaryDirectories(): void;
