/** They hit programs, their connections and their data. */
export const programFaultKinds = [
  'outage',
  'cutConnections',
  'silenceConnections',
  'delayConnections',
  'stop',
  'suspend',
  'freezeBetweenAttempts',
  'kill',
  'close',
  'fillStore',
  'narrowToken',
  'removeLock',
  'restore',
  'rebuild',
  'lateToken',
  'slowResponses',
  'editInstance',
  'loseStore',
  'deployment',
  'refuseRecords',
  'erase',
] as const;

export const nodeFaultKinds = [
  'crashNode',
  'crashAfterWrite',
  'crashAll',
  'restartNode',
  'freezeNode',
  'stallNode',
  'stepClock',
  'hangDisk',
  'slowDisk',
  'fillDisk',
  'isolateNode',
  'rejectNode',
  'splitNodes',
  'partitionOneWay',
  'partitionClients',
  'lateBytes',
] as const;

export const maintenanceKinds = [
  'scale',
  'replaceNode',
  'removeNode',
  'transferLeader',
  'loseQuorum',
  'staleTicket',
  'loseTail',
  'wipeFirstNode',
] as const;

export const faultKinds = [...programFaultKinds, ...nodeFaultKinds, ...maintenanceKinds] as const;

export type ProgramFaultKind = (typeof programFaultKinds)[number];
export type NodeFaultKind = (typeof nodeFaultKinds)[number];
export type MaintenanceKind = (typeof maintenanceKinds)[number];
export type FaultKind = (typeof faultKinds)[number];
