/* The signals that do not stop raftd, or a command of raftctl that runs as a daemon. */
import { isatty } from 'node:tty';

let tell: (line: string) => void = () => undefined;

/** Calls `listener` with a line for each later signal that does not stop the process by itself. */
export function onOtherSignal(listener: (line: string) => void): void {
  tell = listener;
}

/** By default, Node opens a port for a debugger on SIGUSR1, which every user of the machine can reach, and ends on SIGUSR2. */
export function ignoreUserSignals(): void {
  for (const signal of ['SIGUSR1', 'SIGUSR2']) {
    process.on(signal, () => {
      tell(`${signal} is ignored`);
    });
  }
}

/**
 * SIGHUP acts as SIGTERM if the terminal on which the process was started is closed. From anybody else, such as a log rotation, it has
 * no effect: files are read again without it, and the log goes to an output that others manage.
 */
export function ignoreHangUp(): void {
  const wasOnTerminal = isOnTerminal();
  process.on('SIGHUP', () => {
    if (wasOnTerminal && !isOnTerminal()) {
      tell('the terminal was closed');
      process.kill(process.pid, 'SIGTERM');
    } else {
      tell('SIGHUP is ignored: settings are read at the start, and SIGTERM stops the process');
    }
  });
}

/** Whether an input or output of the process is a terminal that is still open. */
function isOnTerminal(): boolean {
  return [0, 1, 2].some((descriptor) => isatty(descriptor));
}

/**
 * Sends SIGTERM to the process when the shell ends that `npx` or a script of npm runs it in.
 *
 * npm sends a signal only to that shell, which ends without passing it on. The process would keep running unnoticed, with its ports. A
 * shell that runs other commands too may end while the process runs.
 *
 * @param program - Matches the words that start this program.
 */
export function stopWithShellOfNpm(program: RegExp): void {
  if (!new RegExp(`^(?:${program.source})(?: [^&|;]*)?$`).test(process.env.npm_lifecycle_script ?? '')) {
    return;
  }
  const shell = process.ppid;
  // No system tells a child that its parent has ended, so this looks twice a second.
  const timer = setInterval(() => {
    if (process.ppid !== shell) {
      clearInterval(timer);
      process.kill(process.pid, 'SIGTERM');
    }
  }, 500);
  timer.unref();
}
