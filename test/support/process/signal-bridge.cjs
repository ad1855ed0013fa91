// A preload that delivers a signal sent as the IPC message `{ signal }`. On Windows, `child.kill()` always terminates the process,
// and only a console can send Ctrl-C or Ctrl-Break. A signal without a listener terminates the process, as a real one does.
if (require('node:worker_threads').isMainThread && !process.argv.includes('--member')) {
  process.on('message', ({ signal }) => {
    if (!process.emit(signal, signal)) process.kill(process.pid, 'SIGKILL');
  });
  process.channel?.unref();
}
