/** The long help of the commands for keys. Like all texts of this folder, it is plain text of at most 100 columns. */

export const getHelp = `
Output:
  get adds a last newline to a string that has none, and prints JSON without the whitespace that it
  was stored with. --file writes the value byte for byte. A file that get creates is readable only
  by its owner, except on Windows, where file modes do not restrict access.

Examples:
  raftctl get app/color
  raftctl get --prefix app/ -o json
  raftctl get tls/keystore --file copy.p12`;

export const putHelp = `
Values:
  Values are stored as strings, even 5. --json stores JSON exactly as written. Put -- before a
  value that begins with a dash.

Files:
  Any file within the value limit (1 MiB by default) is stored byte for byte: as a string if it is
  valid UTF-8, and otherwise as bytes.

Standard input:
  If the value is - or omitted, standard input is stored byte for byte too. The exception is a
  single line of text from a pipe or terminal. raftctl removes the line ending and any byte order
  mark from such a line, and converts it if it is UTF-16. --file - makes no such exception.

Examples:
  raftctl put app/size 5 --json
  raftctl put tls/keystore --file keystore.p12
  echo blue | raftctl put app/color`;

export const incrementHelp = `
Exit code:
  increment exits with 4 and changes nothing if the sum would break a bound, or if the key holds
  anything but an integer. To set a counter, use put with --json.

Examples:
  raftctl increment app/builds
  raftctl increment app/seats --by -2 --min -10`;

export const deleteHelp = `
Prefixes:
  del --prefix shop/ deletes every key that begins with shop/. A prefix that ends in a letter or
  digit needs --literal, because shop also matches shop-admin/.

Undoing a deletion:
  del --prefix prints the rollback that undoes it to standard error. See raftctl rollback --help.

Examples:
  raftctl del app/color app/size
  raftctl del --prefix shops/`;

export const eraseHelp = `
Before you erase:
  Overwrite or delete the key first, because its current value stays. docs/guides/secrets.md says
  which copies an erase cannot reach.

Exit code:
  0 means that the values have left the files of every member. With 1, erase says what remains and
  what to do. With 3, the store knows no such key; the members have scrubbed their files anyway.
  Without --wait, erase waits up to 30 minutes, but only one for a member that is down or held up.

Example:
  raftctl erase app/color --yes`;

export const listHelp = `
Output:
  On a terminal, --long shortens values to 80 characters. Pipes, -o json and get show them whole.
  With --delimiter and -o json, a folder is printed as {"prefix": "app/db/"}.

Finding a revision to roll back to:
  --deleted shows the revision that deleted a key, and --long the revision of its last write. To
  undo either change, pass that revision minus one to raftctl rollback --to.

Examples:
  raftctl ls app/ -d /
  raftctl ls --deleted shops/`;

export const historyHelp = `
Differences:
  --diff shows who changed which fields and when. It shows only the paths of a concealed value
  (docs/guides/secrets.md).

Example:
  raftctl history config/shop --diff`;

export const copyHelp = `
What carries over:
  Keys keep their values, and their lease or remaining TTL. History and schemas do not carry over,
  and the schema of the destination must accept the values. A held lock cannot be copied. A copy
  needs --yes or an answer at a terminal if a concealed value would not be concealed at the
  destination, or if a key that expires would replace a permanent one.

The destination:
  A destination that ends with / is a folder. --prefix copies the contents of a folder, not the
  folder itself: with team/ and archive/, team/a becomes archive/a. To get archive/team/a, name
  archive/team/. --overwrite replaces existing keys, and keeps those that only the destination has.

Limits:
  A copy is atomic for up to 128 keys, and a move for up to 64, with at most 1 MiB of values. A
  larger folder needs --in-steps, which is not atomic. Keys that are added to the source meanwhile
  stay there.

Examples:
  raftctl cp --prefix app/ app-copy/
  raftctl cp config/staging config/shop --overwrite`;

export const moveHelp = `
--prefix moves the contents of a folder: with team/ and archive/, team/a becomes archive/a. The
rules and limits are those of a copy. See raftctl cp --help.

Example:
  raftctl mv --prefix app-copy/ archive/app/`;

export const watchHelp = `
Example:
  raftctl watch --prefix app/ --initial`;

export const transactionHelp = `
Exit code:
  txn exits with 4 whenever a condition fails, even if its else branch wrote keys.

Example:
  echo '{"if": [{"key": "app/color", "value": "blue"}],
    "then": [{"op": "put", "key": "app/color", "value": "red"}]}' | raftctl txn`;
