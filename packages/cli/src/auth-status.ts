export const openClusterWarning =
  'Warning: no token is required, so anybody who reaches the cluster can read and change all keys. Give each client a token, and run `raftctl token require`. Nodes without a root token first need --root-token-file and --token-mode accept.';
