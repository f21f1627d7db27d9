/** What the simulator uses of the server. `load.ts` bundles this file. */
export { ConsoleLogger } from '@nestjs/common';
export { exitCodeOf, exitCodes } from '../../../../src/raftd/exit-codes.js';
export { writeNextEpoch } from '../../../../src/raftd/subcommands/recover-data.js';
export { NodeSupervisor } from '../../../../src/raftd/node-supervisor.js';
export { Applier } from '../../../../src/consensus/contract/applier.js';
export { RaftService } from '../../../../src/consensus/raft.service.js';
export { settingsOf } from '../../../../src/raftd/embedded/start-options.js';
export { NodeStartup } from '../../../../src/node-startup.js';
export { FreeSpace } from '../../../../src/consensus/ports/free-space.port.js';
export { LogStore } from '../../../../src/consensus/ports/log-store.port.js';
export { SnapshotStore } from '../../../../src/consensus/ports/snapshot-store.port.js';
export { StoredSize } from '../../../../src/consensus/ports/stored-size.port.js';
export { decodeConfiguration } from '../../../../src/raft/index.js';
export { KeyValueStore } from '../../../../src/state-machine/index.js';
export { hasLostWrites, reachOf } from '../../../../src/storage/sql/log-reach.js';
export { corrupt } from '../../../../src/storage/errors/storage.errors.js';
