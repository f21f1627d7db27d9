/** The long help of the commands for locks and scheduled jobs. */

export const lockHelp = `
The job:
  The command runs on the machine that acquires the lock, while the others wait. The job consists
  of the command and every process that the command starts. Signals go to all of them, and the lock
  is released when the last one has exited. The job finds the lock's fencing token in the
  environment variable RAFTDB_FENCE, and can read from the terminal.

Exit code:
  raftctl exits with the code of the command, or with 4 if the lock was lost.

What happens to the job when:
  the command exits          raftctl waits for its background processes, except daemons with a
                             session of their own (setsid).
  raftctl gets SIGINT,       The job gets SIGTERM, and SIGKILL after --grace. The lock is renewed
    SIGTERM, SIGHUP or       meanwhile. Further signals change nothing.
    SIGQUIT
  the lock cannot be         The job gets SIGKILL once 95% of --ttl has passed since the last
    renewed                  renewal. SIGTERM comes earlier by 10% of --ttl or by --grace,
                             whichever is shorter. With a --ttl of 30 seconds, that is SIGTERM
                             after 25.5 seconds and SIGKILL after 28.5.
  the lock is deleted or     The job gets SIGTERM when the next renewal shows it, up to a third of
    revoked                  --ttl later, and SIGKILL within 0.5 seconds.
  the token expires or is    The same happens. With --token-file, raftctl waits for a new token
    revoked                  until the lock is about to expire.
  raftctl is killed or       A watchdog process sends SIGKILL at once. The lock expires after
    crashes                  --ttl.
  raftctl is suspended,      The watchdog sends SIGKILL at 95% of --ttl, unless raftctl resumes and
    as by Ctrl-Z             renews the lock.

Overlap with the next holder:
  Pass the fencing token to whatever the job writes to (docs/reference/locks.md), because a job can
  still overlap with the next holder in these cases:
  - Somebody deletes or revokes the lock, which frees it at once.
  - The machine is suspended or stalls for more than 5% of --ttl, or raftctl and its watchdog are
    both killed.
  - raftctl may not signal a process (sudo), or the work runs elsewhere (ssh, docker run,
    systemctl).
  - raftctl cannot find one of the job's processes. This can happen if the process's parent has
    exited, and either the process is a daemon or the job runs in a terminal. On Linux, raftctl
    still finds such a process by the variable RAFTCTL_JOB_* in its environment, unless that was
    cleared, as by env -i.

Nested locks:
  The inner raftctl passes SIGTERM on to the job, and the shorter --grace applies. On systems other
  than Linux, or if the job clears its environment with env -i, a process gets SIGTERM twice, once
  from each raftctl. Its signal handler must then stay installed after the first signal, or the
  second one kills it.

Windows:
  raftctl stops only the command itself, so the processes that it has started can overlap with the
  next holder. The command is ended at once, so --grace gives it no time to clean up.

Examples:
  raftctl lock locks/nightly -- ./job.sh
  raftctl lock locks/nightly --no-wait -- ./job.sh
  raftctl lock locks/a -- raftctl lock locks/b -- ./job.sh`;

const shortening = 'On a terminal, values are shortened to 80 characters. Pipes and -o json show them whole.';

export const locksHelp = `
Output:
  The first 100 waiters follow their lock, in the order in which they get it. In JSON, they are its
  queue, which is null if the node is too old to name them.
  ${shortening}`;

export const jobsHelp = `
The prefix:
  Include the application's namespace, as in shop/jobs/. When a job is overdue, and how to monitor
  jobs, is described in docs/reference/jobs.md.

Output:
  ${shortening}

Examples:
  raftctl jobs shop/jobs/
  raftctl jobs shop/jobs/ --check --grace 2h
  raftctl jobs run shop/jobs/report`;

export const runJobHelp = `
An unfinished run:
  A manual run neither replaces a run that is due, running or waiting for a retry, nor brings it
  forward. It follows that run, so the job runs once more. At a terminal, raftctl says so and asks
  first. In a script, it prints the warning and requests the run.`;
