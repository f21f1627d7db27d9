export const duHelp = `
Sizes count as for the quota: each key takes at least 200 bytes besides its value. Only the keys
that the token may read are counted.

  raftctl du
  raftctl du shop/`;

export const limitSetHelp = `
A write that would take the prefix beyond its limit is refused. Deletes and writes that add nothing
go on. MB is 1,000,000 bytes, and MiB 1,048,576. See docs/operations/sharing.md.

  raftctl limit set shop/ --max-bytes 100MiB --max-keys 100000`;
