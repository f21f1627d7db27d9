/** The long help of `import` and `export`. */

export const importHelp = `
Importing an export:
  Without --prefix, the file is the output of raftctl export, etcdctl get -w json, consul kv export
  or Consul's /v1/kv/?recurse (docs/guides/moving-from-etcd-or-consul.md). raftctl validates the
  whole input before the first write. Piped input above 8 MiB is buffered in TMPDIR. The import is
  not atomic: if it is interrupted, run it again.

  etcd and Consul values are stored byte for byte, as by put --file. The flags field of a Consul
  entry is ignored. The import skips and lists keys that have a lease, and Consul's entries for
  folders. It also skips keys whose names are not UTF-8, and keys or values that exceed raftdb's
  limits, but then exits with 6 unless you pass --partial. A dry run exits with 4.

  --dry-run validates the file against the default --value-bytes-max and the cluster's schemas.
  Without write permission, or if no node responds within --timeout, it warns that the schemas were
  not checked.

Importing a tree:
  With --prefix, a directory or file becomes a folder of keys, which suits data that exceeds one
  value or needs separate permissions. To store a file as one document instead, use config apply.
  raftctl writes the keys that differ, and prints their names. --diff adds the old and new values,
  unless they are concealed (docs/guides/secrets.md).

  --dry-run prints the difference, or exits with 4 if a schema or a size limit would refuse it.
  That check needs write permission. With a read-only token, raftctl prints the difference and
  warns that it is unchecked.

  --prune refuses an empty source, an empty prefix, and an import that would only move the existing
  keys into a subfolder.

A tree from a directory:
  Each file becomes one key, byte for byte. .git, .hg, .svn, .DS_Store and Kubernetes' ..data are
  ignored. Links must resolve within the directory. The keys of files that --exclude leaves out are
  neither written nor pruned.

  A directory with files that Git ignores is refused, unless you leave them out with --exclude or
  pass --include-ignored. Where Git cannot tell, that applies to what the .gitignore files name,
  and to .env and .env.* except .env.example, .env.sample and .env.template.

A tree from a file:
  A configuration file (see "File formats" in raftctl's README) is split into one key per value, so
  with --prefix app/, db: {port: 1} becomes app/db/port. Arrays and empty objects are stored as one
  value.

  A name that contains a slash would turn into several levels of folders, so raftctl stores an
  object with such a name as one value. In two cases it splits the object anyway, and prints a
  warning: if the object is the file's top level, or if it is already stored as a folder and you do
  not pass --prune.

  If stored keys below a value of the file would override it in applications, the import needs
  --prune, --yes or an answer at a terminal.

  The output of raftctl export needs --format export. Each exported key then becomes one key, even
  if its value is an object.

Limits of a tree:
  A source can have up to 100,000 keys and 64 MiB. The import is atomic if its changes fit one
  transaction: 128 writes and deletions, and 2 MiB. A larger one deletes only after all writes have
  succeeded. If it is interrupted, run it again.

Examples:
  raftctl import keys.json
  raftctl import defaults.yaml --prefix app/ --dry-run --diff
  raftctl import templates/ --prefix templates/ --prune --exclude '*.bak'`;

export const exportHelp = `
Output:
  export prints the keys of one revision in order, each on a new line, which suits version control.
  JSON values are printed exactly as stored. A binary value is printed as base64, and marked by a
  suffix on its key: "KEY\\u0000base64": "//4=".

Skipped keys:
  Keys with a lease or TTL are skipped, because an import would make them permanent. For an exact
  copy, use raftctl backup.

Example:
  raftctl export app/ > keys.json`;
