/** Why a node refuses to start on a Postgres server whose standbys are all asynchronous, and the remedies. */
export const asyncStandbyFault =
  'the Postgres server has an asynchronous standby, whose promotion would lose acknowledged writes; name it in ' +
  'synchronous_standby_names, or start with --postgres-async-standby accept if it is never promoted';

/** For a node that was running when such a standby appeared. */
export const asyncStandbyWarning = `the node will refuse its next start: ${asyncStandbyFault}`;
