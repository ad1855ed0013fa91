// The files of a release share a process. Some leave an exit code behind, and others expect that none is set.
process.exitCode = undefined;
