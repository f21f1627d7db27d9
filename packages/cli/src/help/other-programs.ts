/** The long help of the commands that give values to programs without a client. */

const noShell = `raftctl starts the command without a shell, and never puts a value into its arguments. The guide
docs/guides/other-programs.md has more examples.`;

export const syncHelp = `
${noShell}

The content:
  Strings and bytes are written unchanged, and other values as JSON. A document from config apply
  therefore arrives as JSON. To keep a file in its own format, store it with raftctl put --file.

The command:
  The command is optional. It runs once at the start, even if the file was current, and after each
  change of the file. raftctl reports what it does on standard error. With --once, raftctl fails
  if the key is missing, the store is down or the command fails.

What raftctl does when:
  the key is missing or deleted   It keeps the file, and waits for the key.
  the store is down               It keeps the file, and reconnects.
  the key changes while the       It waits for the command, and then writes the newest value.
    command runs
  the file is edited or deleted   It notices that only at the next write of the key, and then
                                  replaces the file.
  the command fails               It keeps the new file, and retries with pauses that grow from 1
                                  to 30 seconds.
  the command hangs               It kills the command and its child processes after --kill-after,
                                  and retries.
  the file or the program is      It exits with 1 if that happens at the first attempt, and
    unusable                      otherwise retries.
  the token is refused            It exits with 4. If a token from --token-file expires or is
                                  revoked, it first waits 30 seconds for a new one.
  it gets SIGINT, SIGTERM or      It sends SIGTERM to a running command and its child processes,
    SIGQUIT, or its terminal      waits for the command, and exits. Any other SIGHUP does that only
    is closed                     with --once.

Replacing the file:
  raftctl renames a new file over the old one, so it needs permission to write in that directory. A
  symbolic link is followed. To share the file with a container, mount its directory, because a
  mount of the file itself keeps the old content.

Permissions:
  A new file is readable only by its owner, unless you pass --mode, such as 644. An existing file
  keeps its mode, its owner and group if raftctl's user may set them, and on Linux its ACL. It gains
  no ACL from its directory. If its readers would lose access because one of these cannot be kept,
  raftctl leaves the file as it is, unless you pass --mode. On Windows, a mode decides only whether
  the file is read-only, and has no effect on who may read it.

Checking a value:
  With --check, a value replaces the file only if that program exits with 0. Otherwise raftctl
  keeps the old file, if there is one, and repeats the check with pauses that grow from 1 to 30
  seconds, until it passes or the key changes. With --once, it exits with 4. A check that exceeds
  --kill-after is killed and retried.

  The program gets the path of a candidate file as its last argument, or in place of %s. Quotes
  group words, but no shell is used. A script, also one after sh -c, finds the path in $1, and
  the latter is refused if it does not use it. The program's output goes to standard error, unless
  the key is concealed (docs/guides/secrets.md).

  The candidate is a hidden file beside the real one, with the same extension and permissions. Make
  sure that your service does not load it: the pattern *.conf skips hidden files in nginx, but not
  in every program.

Examples:
  raftctl config sync config/shop --out shop.json --once
  raftctl config sync nginx/conf --out /etc/nginx/nginx.conf --check 'nginx -t -c' \\
    -- nginx -s reload`;

export const execHelp = `
${noShell}

Variables:
  raftctl reads the document once, and adds its top-level fields to the command's environment. They
  replace variables of the same name. Strings are passed unchanged, and other values as JSON. A
  field that is null is left out. If the document cannot be read, the command does not start.

  The command also inherits raftctl's own environment, including RAFTDB_TOKEN, and its standard
  input, output and error.

Choosing the fields:
  --env-prefix or --names is required, so that whoever may write the key cannot set variables such
  as NODE_OPTIONS. --env-prefix APP_ passes all fields, so that PORT becomes APP_PORT. The case of
  names stays as it is, and a missing underscore is added to the prefix. If a field in --names is
  missing, raftctl exits with 3. With both flags, list the fields without the prefix.

Signals:
  raftctl stays as the parent of the command, and exits with its exit code. It passes SIGINT,
  SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2 and SIGWINCH on, so a signal to the whole process
  group reaches the command twice. Under systemd, set KillMode=mixed to avoid that. If standard
  input is a terminal, raftctl does not pass on SIGINT, SIGQUIT and SIGWINCH, because the terminal
  sends them to the command itself.

Examples:
  raftctl config exec config/worker --env-prefix APP_ -- ./worker
  raftctl config exec config/worker --names PORT,HOST -- ./worker`;

export const proxyHelp = `
The proxy serves /key, /increment, /txn, /batch, /lease, /lock, /watch, /usage and /limit as a node
does, except for the listing of leases. See the guide docs/guides/other-languages.md.

Who may call it:
  All callers use the proxy's token, so they share its permissions, leases, idempotency keys and
  rate limits. Every user of the machine can reach a loopback address. A Unix socket has mode 0600,
  and replaces the one of a proxy that has crashed. The proxy refuses browsers, a Host header that
  is not localhost or a loopback address, an Authorization header, and paths with . or .. between
  slashes or backslashes. Use such a key in a transaction.

Files:
  You can replace the files of --token-file, --cacert, --cert and --key while the proxy runs. It
  notices that within five seconds. The token file may be empty at the start.

Requests:
  The proxy retries for --timeout, or for a second longer than the request's own timeout. Once it
  has reached a node, it also waits out an outage for as long as the request's wait lasts. It adds
  an Idempotency-Key and a Raftdb-Expiry to each write that has none, and never redirects. A write
  that it gives up on gets 504 OUTCOME_UNKNOWN if it may have been applied. If no node was reached,
  the response is 503 NO_LEADER. The proxy has no cache. A caller may close its sending side after
  a request, as nc -N does. For a lock or a watch, that counts as a disconnect.

Batches:
  Concurrent requests that read, write or delete one key travel to the node in batches. Each gets
  its usual response, with the X-Request-Id of its batch. A request goes alone if it has a parameter
  other than level or ttl, a condition, an Idempotency-Key, an X-Request-Id or a traceparent.

Locks:
  The caller renews and releases its locks. If it disconnects before it has the response, or that
  is an error, the proxy cancels the request. It does not if the caller has sent an Idempotency-Key
  or named a lease. Such a caller finds out whether it holds the lock by repeating the request. The
  refusal of a lock or lease has "mayHaveHappened": true if an earlier attempt got no response.

Watches:
  A stream continues at another node, for however long an outage lasts. Heartbeats continue
  meanwhile, but progress events do not. After a restore, in a rebuilt cluster or behind the
  history, the stream gets the event gone. It gets the event end if the proxy stops or the token is
  refused. The proxy first waits 30 seconds for a new one in --token-file. An event of more than
  32 KiB is passed on in pieces. Between those there are no heartbeats, and the connection is
  closed in place of gone or end.

Limits:
  A body can have up to 32 MiB, if the nodes accept that, and must arrive within 30 seconds. Beyond
  4,096 open requests, further ones get 503 OVERLOADED, except those that renew, check or release a
  lock. A caller whose response makes no progress for a minute is disconnected.

Memory:
  The proxy holds 64 MiB of large requests, and as much of large responses. Further ones wait, and
  if that takes a second, the slowest callers are disconnected. A watch is read from the node only
  as fast as its caller reads. The whole process needs at most 500 MiB, plus 256 KiB for each open
  connection, and the size of a response that is larger than 32 MiB.

Signals:
  On SIGINT or SIGTERM, or if its terminal is closed, the proxy stops listening, ends watches and
  waits, finishes the other requests for up to --timeout, and exits with 0. It ignores SIGHUP,
  SIGUSR1 and SIGUSR2. For a probe, use --check or GET /livez.

Examples:
  raftctl proxy --endpoints host-01,host-02,host-03
  raftctl proxy --cacert ca.crt --token-file app.token --listen unix:/run/app/raftdb.sock
  raftctl proxy --check`;
