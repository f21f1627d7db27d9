/** The long help of the commands that read and edit documents and their schemas. */

export const configHelp = `
The guide docs/guides/configuration.md shows these commands with an application.

Writes:
  config apply, config set and rollback KEY each make a single write, and do not overwrite a
  concurrent change. If another client changes the key meanwhile, config set tries again, and the
  others exit with 4. A key keeps its TTL or lease. A key that they create is permanent.

  config apply and config set write nothing if the result differs from the stored document only in
  whitespace, escapes or the order of fields. Numbers keep all their digits, and 1.0 differs
  from 1. A document of up to 256 KiB is stored with indentation.

Dry runs:
  --dry-run changes nothing, and exits with 4 if a schema, a size limit or the token's permissions
  would refuse the document. It checks this even if the document is the same as the stored one. It
  does not check the quota. The check is sent like a write, so it needs write permission, and the
  document ends up in the nodes' Raft logs.

Output:
  With -o json, config apply, config set and rollback KEY print key, dryRun, concealed, changed,
  revision and changes. Each change has a type (added, changed or deleted), a JSON Pointer as path,
  and previous and value where they exist.

  Diffs show values only at a terminal or with --diff, and never if a schema conceals them
  (docs/guides/secrets.md). Otherwise they show only paths, and concealed is true.`;

const sharedRules = 'For concurrent changes, --dry-run and the output, see raftctl config --help.';

export const applyHelp = `
Files:
  Files are YAML, JSON (also with comments), .env or .properties, and - is standard input. The
  section "File formats" of raftctl's README says how each is read.

Merging:
  Later files override earlier ones: objects merge, arrays replace, and null deletes a field. A
  null in the first file is a value. A later file that has only comments changes nothing. An empty
  one is refused, because the program that generates it may have failed.

  In a YAML override, a name without a value means null, so when you comment out a section, comment
  out its name too. If such a name deletes values, config apply needs --yes or an answer at a
  terminal.

${sharedRules}

Examples:
  raftctl config apply config/shop defaults.yaml production.yaml --dry-run
  raftctl config apply config/shop defaults.yaml production.yaml`;

const paths = `
Paths:
  A path is either names separated by dots, such as db.hosts.0, or a JSON Pointer, such as
  /limits/~1login for the field /login of limits. If a field's own name contains dots, a dotted
  path finds it, but you need a JSON Pointer to create it.`;

export const configGetHelp = `${paths}

Output:
  A string is printed without quotes.

Example:
  raftctl config get config/shop db.hosts.0`;

export const configSetHelp = `${paths} The index - appends to an array.

Missing keys:
  config set creates a missing key and missing parents. On a deleted or expired key, it therefore
  starts from an empty document. To keep the other fields, roll back first. While the deletion is
  in the history, config set needs --yes or an answer at a terminal.

Types:
  It also needs that to replace a number, boolean, array or object with a string, which usually
  means that --json is missing, and to use 0 or - as the name of a field in place of an index.

${sharedRules}

Examples:
  raftctl config set config/shop checkout.percent 25 --json
  raftctl config set config/shop db.hosts.- db-03`;

export const diffHelp = `
Output:
  config diff shows values only at a terminal or with --diff. It exits with 0 even if the documents
  differ.

Example:
  raftctl config diff config/shop config/staging`;

export const rollbackHelp = `
One key:
  rollback writes the value of that revision again, if the current schema accepts it. It never
  deletes the key. Only a key with a schema of its own, even {}, keeps lasting versions to roll
  back to (docs/reference/api.md#lasting-versions).

  A key that has a TTL or lease keeps it. If the value had one and the key has none now, the
  rollback needs --yes or an answer at a terminal, because the value would never expire. So does
  a version beyond the shared history if the key has expired since, and the value of a since
  deleted key if the token may not list the key as a prefix.

  ${sharedRules}

A folder:
  rollback --prefix and restore --prefix give the keys of a folder the values that they had at the
  revision or in the backup, which also reverts later edits in that folder. Keys that were created
  since then stay, unless you pass --prune. --diff does not show concealed values. The steps to
  bring a deleted folder back are in docs/guides/incidents.md.

  Both write like import --prefix and have its limits (see raftctl import --help), so bring a
  larger folder back one subfolder at a time. The current schemas and permissions apply, and other
  keys, locks and watches are not affected.

  Keys that had a lease or TTL then are skipped, and keys that have one now are kept. rollback also
  skips erased keys. raftctl counts all three. Only restore brings back a key with a TTL, if at
  least a second of it is left. If there is no key to bring back, or with --prune no permanent one,
  the command exits with 3 and changes nothing. If another client creates or leases a key that is
  about to be restored, the command stops, and you can run it again.

The history:
  rollback --prefix needs a revision that is still in the shared history. A full restore clears
  that history, and so does the deletion of a folder that is larger than the nodes'
  --history-bytes-max. The command's own writes also use the history, so if it is nearly full, a
  second run may need a backup.

Undoing a change to a folder:
  del --prefix, a --prune that deletes keys, and a folder's rollback or restore that overwrites
  values print the rollback that undoes them to standard error. If the command also added keys,
  that rollback has --prune, so preview it if others have written to the folder since. If the line
  is lost, raftctl ls --help says how to find the revision.

Examples:
  raftctl rollback config/shop --to 41
  raftctl rollback --prefix shops/ --to 41 --dry-run --diff`;

export const schemaSetHelp = `
Violations:
  schema set prints every stored value that violates the schema. With --dry-run, it attaches
  nothing. What a schema can contain is described in docs/reference/schemas.md.

Examples:
  raftctl schema set config/shop shop.schema.yaml --dry-run
  echo '{"type": "object"}' | raftctl schema set --prefix config/ -`;
