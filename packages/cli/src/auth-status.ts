export const openClusterWarning =
  'Warning: no token is required, so anybody who reaches the cluster can read and change all keys. Start the nodes with --root-token-file and --token-mode accept, give each client a token, and run `raftctl token require`.';
