/** What the simulator uses of the server. `load.ts` bundles this file. */
export { ConsoleLogger } from '@nestjs/common';
export { exitCodeOf, exitCodes } from '../../../../src/commands/exit-codes.js';
export { writeNextEpoch } from '../../../../src/commands/recover-data.js';
export { NodeSupervisor } from '../../../../src/commands/node-supervisor.js';
export { Applier } from '../../../../src/consensus/contract/applier.js';
export { RaftService } from '../../../../src/consensus/raft.service.js';
export { settingsOf } from '../../../../src/embedded/start-options.js';
export { NodeStartup } from '../../../../src/node-startup.js';
export { FreeSpace } from '../../../../src/ports/free-space.port.js';
export { LogStore } from '../../../../src/ports/log-store.port.js';
export { SnapshotStore } from '../../../../src/ports/snapshot-store.port.js';
export { StoredSize } from '../../../../src/ports/stored-size.port.js';
export { decodeConfiguration } from '../../../../src/raft/index.js';
export { KeyValueStore } from '../../../../src/state-machine/index.js';
