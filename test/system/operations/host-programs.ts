/**
 * Stand-ins for the programs with which the manual manages its hosts. A host is a folder in `$HOSTS`, in which its commands
 * run. service.spec.ts covers what they leave out: users, owners and the unit file.
 */

const ssh = `cd "$HOSTS/\${1#root@}"
shift
unset RAFTDB_ENDPOINTS RAFTDB_CACERT RAFTDB_TOKEN_FILE
exec sh -c "$*"`;

const scp = `for target; do :; done
while [ $# -gt 1 ]; do
  cp "$1" "$HOSTS/$(echo "\${target#root@}" | tr : /)"
  shift
done`;

/** `UNIT.pid` exists while the unit runs, and `UNIT.exit` has its last exit code. */
const systemdRun = `unit=$2
shift 4
rm -f "$unit.exit"
(
  "$@" &
  echo $! >"$unit.pid"
  wait $! && code=0 || code=$?
  echo $code >"$unit.exit"
  rm "$unit.pid"
) </dev/null >>log 2>&1 &
until [ -s "$unit.pid" ] || [ -e "$unit.exit" ]; do sleep 0.02; done`;

/** Unlike systemd, it restarts no node, and fails if one does not stop gracefully. */
const systemctl = `for unit; do :; done
stop() {
  [ -e "$unit.pid" ] || return 0
  kill "$(cat "$unit.pid")"
  while [ -e "$unit.pid" ]; do sleep 0.02; done
  [ "$(cat "$unit.exit")" = 0 ]
}
start() {
  [ -e "$unit.pid" ] || systemd-run --unit "$unit" --uid raftdb $(sed -n 's|^ExecStart=.*/bin/||p' "etc/systemd/system/$unit.service")
}
case "$*" in
  daemon-reload) ;;
  "start $unit" | "enable --now $unit") start ;;
  "stop $unit" | "disable --now $unit") stop ;;
  "restart $unit") stop; start ;;
  *) exit 1 ;;
esac`;

/** Shell scripts by the names of the programs. */
export const hostPrograms: Readonly<Record<string, string>> = {
  ssh,
  scp,
  systemctl,
  'systemd-run': systemdRun,
  runuser: 'shift 3\nexec "$@"',
  chown: '',
};
