/** The long help of `backup`, `backups` and `restore`. */

export const backupHelp = `
How to schedule and encrypt backups is described in docs/operations/backups.md.

Locations:
  FILE, s3://BUCKET/PREFIX/NAME.backup   Writes or replaces one backup.
  DIRECTORY/, s3://BUCKET/PREFIX         Adds raftdb-TIMESTAMP.backup to a series.
  -                                      Writes to standard output.

  Prefer a series, and give each cluster its own. A series is ordered by the timestamps in its file
  names, which come from the machine that runs raftctl. Other files are ignored.

Verification and timeouts:
  A backup appears under its name only after its checksum is verified, and --keep deletes nothing
  before that. --timeout limits how long a node may be silent, not how long a transfer takes.

Encryption:
  --recipient encrypts the backup in the age format (https://age-encryption.org). To let any of
  several keys decrypt it, repeat the flag, or pass it the contents of a recipients file. Without
  one of the private keys, the backup is lost. The cluster's id, the revision and whether the
  backup has data and tokens stay readable, for --keep and the safeguards. A node that encrypts its
  data refuses a backup without --recipient, unless you pass --allow-plain.

Safeguards:
  An empty backup does not displace one with data. A backup counts as empty if all its keys have a
  lease or TTL, as locks and registrations do.

  If backup refuses, it exits with 1 and says what would be lost, such as data, tokens or
  encryption. Restore the cluster first, or back up to another location. Pass --force only if you
  no longer need the existing backup. Without --force, a backup also replaces no file that holds a
  private key or a token.

  If --keep leaves more backups than you asked for, they may have data that the new one lacks, or a
  later timestamp. It never deletes backups that it cannot read, or those of another cluster. A
  reinstall or raftd restore creates another cluster, so remove the earlier backups yourself once
  you no longer need them.

Limits of the safeguards:
  A single file is less protected than a series. A new backup that is not empty replaces it if
  raftctl may not read the file. The safeguards can also miss lost data after a quorum recovery or
  the restore of an unrelated backup, so copy the file before either.

  After a restore with a --bump-revision below the default of 1,000,000,000, raftctl may take the
  cluster for one that has lost its data. Pass --force to the next backup to a single file, and
  restore from a series by the backup's name.

S3 settings:
  credentials       the AWS SDK's default chain: variables such as AWS_ACCESS_KEY_ID and
                    AWS_SECRET_ACCESS_KEY, AWS_PROFILE, web identity, container or instance role
  region            AWS_REGION, AWS_DEFAULT_REGION or the AWS profile; default us-east-1
  custom endpoint   --s3-endpoint, AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL
  addressing        path style with a custom endpoint; --s3-addressing overrides it
  private CA        AWS_CA_BUNDLE or NODE_EXTRA_CA_CERTS

S3 limits:
  A backup in S3 can be up to 78 GiB. An S3 request fails after three attempts that each stall for
  two minutes. The IAM actions and the lifecycle rule that a bucket needs are in
  docs/operations/backups.md.

Temporary files:
  A node closes the connection if raftctl reads nothing of a backup for a minute, which can happen
  on a slow link to S3. raftctl then tries again, and this time downloads the backup into a
  temporary file first, so TMPDIR needs room for one backup. An encrypted backup also needs that
  room if it begins with more than 4 MiB of expiring keys. Temporary files are always encrypted.

Examples:
  raftctl backup backups/ --keep 7
  raftctl backup backups/ --keep 7 --recipient "$(cat recipients.txt)"
  raftctl backup s3://my-bucket/production --keep 30`;

export const backupsHelp = `
For series and the S3 settings, see raftctl backup --help.

The check:
  --check reads all of the newest backup, and needs no node. It fails if the backup has no
  permanent key, or if the time in its name is more than five minutes ahead. The age counts from
  that time, or from the one inside the backup if that is earlier.

  Without --identity-file, it checks only the name and the label of an encrypted backup, and says
  so. The label tells whether the backup has data, but not whether it is whole.

Examples:
  raftctl backups backups/
  raftctl backups backups/ --check --max-age 26h --identity-file backup.key`;

export const restoreHelp = `
What a full restore does, what becomes of TTLs, and how to choose --bump-revision, is described in
docs/operations/backups.md. For series and the S3 settings, see raftctl backup --help.

Locations:
  FILE, s3://BUCKET/PREFIX/NAME.backup   Restores that backup.
  DIRECTORY/, s3://BUCKET/PREFIX         Restores the newest of a series, with or without /latest.

  If an older backup may have data that the latest lacks, restore refuses the latest. It exits with
  4 and lists the backups to choose from. Restore one by its name.

Verification, timeouts and retries:
  --dry-run verifies the whole backup, and changes nothing. --timeout limits how long a node may be
  silent, not how long a transfer takes. Behind a load balancer, a restore can wait longer at a
  frozen node.

  In a job that may be retried, pass --yes and --idempotency-key. While the cluster remembers that
  key, a second run does not restore again.

Encrypted backups:
  raftctl also restores a backup that age has encrypted, unless that used a passphrase, an SSH key
  or a plugin. age --decrypt opens the backups of raftctl, for example for raftd restore. Protect
  the result, because it contains the digests of the tokens.

Open clusters:
  The backup of a cluster that required tokens is restored into an open one only with --allow-open.
  A plain backup from before version 0.9.0 does not record that, so replacing all keys of an open
  cluster always prints a warning.

Tokens:
  --tokens replaces the keys and then creates the tokens again, so that their old secrets work.
  raftctl lists the tokens with their permissions before it asks. Read that list: a token may have
  been revoked since the backup, and anybody with the public key can write a backup. raftctl skips
  tokens whose id or binding the cluster already has, so a second run completes an interrupted one.
  It skips expired tokens too, unless they keep a subject locked out.

One folder or key:
  --prefix verifies the whole backup before the first write, and restores no schemas or tokens. It
  has the rules and limits of a folder's rollback (see raftctl rollback --help). If the backup has
  no folder config/shop/, --prefix config/shop restores exactly the key config/shop, and prunes
  nothing. If it has both, write config/shop/ or add --literal.

Examples:
  raftctl restore backups/latest --dry-run
  raftctl restore backups/latest --prefix shops/
  raftctl restore backups/latest --identity-file backup.key --tokens`;
