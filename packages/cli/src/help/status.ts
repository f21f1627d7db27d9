export const statusHelp = `
Exit code:
  status exits with 1 if the cluster is unhealthy. Warnings do not affect the exit code, so that a
  script can roll out the repair.

Warnings of a member:
  ASYNC_STANDBY         Its Postgres server has an asynchronous standby, so it will refuse to start
                        (docs/operations/postgres.md).
  CLOCK_SKEW            Its clock differs by over 30 seconds from most members, or from this
                        machine.
  DNS_DEGRADED          Its lookups of a name are slow or fail (docs/operations/troubleshooting.md).
  ISSUER_KEYS_MISSING   It has no keys of a JWT issuer.
  CERTIFICATE_INVALID   Its certificate has expired or is not valid yet.
  NOT_ENCRYPTED         Its data are not encrypted, but those of another member are.
  REMNANTS              Its free space, or data that it set aside, may hold erased or unencrypted
                        values (docs/guides/secrets.md).

  status lists the warnings of all members. Members that do not report in time are listed as
  unchecked.

Open clusters:
  If the cluster requires no token, every form of status prints a warning to standard error, and
  its JSON has "tokensRequired": false. That does not affect the exit code either.

Examples:
  raftctl status --wait 1m
  raftctl status --node --endpoints localhost:8091`;
