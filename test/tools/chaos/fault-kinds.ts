/** What an administrator or a failure does to the Postgres server, and how often in proportion to the others. */
export const serverFaults = {
  'server-stop': 2,
  'server-crash': 2,
  'server-sessions': 4,
  'server-cancel': 3,
  'server-reload': 5,
  'server-vacuum': 3,
  'server-reindex': 2,
  'server-dump': 2,
  'server-failover': 3,
  'server-pooler': 3,
  'server-full': 3,
} as const;

/** What goes wrong with processes, their disks and their database server. */
export const processFaults = {
  'kill-leader': 4,
  'kill-follower': 2,
  'kill-minority': 1,
  'kill-all': 1,
  'rolling-restart': 2,
  'pause-leader': 4,
  'pause-one': 3,
  'pause-several': 1,
  'storage-error': 2,
  'storage-kill': 2,
  'slow-disk': 2,
  'no-space': 1,
  'fill-disk': 2,
  'add-node': 1,
  'remove-node': 2,
  'replace-node': 2,
  ...serverFaults,
} as const;

/** What goes wrong between nodes, and between clients and nodes. */
export const networkFaults = {
  split: 3,
  'isolate-leader': 4,
  'isolate-one': 2,
  'one-way': 3,
  bridge: 2,
  ring: 1,
  delay: 2,
  reset: 2,
  throttle: 2,
  'half-open': 2,
  refuse: 1,
  'cut-clients': 2,
} as const;

/** What goes wrong around the cluster. Each group has its own lane, so the groups overlap. */
export const siteFaults = {
  names: { 'dns-slow': 3, 'dns-timeout': 3, 'dns-servfail': 2, 'dns-nxdomain': 2 },
  clocks: { 'wrong-clock': 2, 'wrong-clocks': 1 },
  issuer: { 'issuer-down': 1, 'issuer-hangs': 1 },
  certificates: { 'renew-certificates': 1 },
} as const;

type SiteFaults = typeof siteFaults;

export type SiteFaultKind = { [Group in keyof SiteFaults]: keyof SiteFaults[Group] }[keyof SiteFaults];
export type ServerFaultKind = keyof typeof serverFaults;
export type ProcessFaultKind = keyof typeof processFaults;
export type NetworkFaultKind = keyof typeof networkFaults;
export type FaultKind = ProcessFaultKind | NetworkFaultKind | SiteFaultKind;

/** What a running application must not notice. */
export const calmKinds: readonly FaultKind[] = [
  'dns-slow',
  'dns-timeout',
  'wrong-clock',
  'issuer-down',
  'issuer-hangs',
  'renew-certificates',
];

/** What is about files, and what about a database server. */
const kindsOf: Readonly<Record<'sqlite' | 'postgres', readonly FaultKind[]>> = {
  sqlite: ['storage-error', 'storage-kill', 'slow-disk', 'no-space', 'fill-disk'],
  postgres: Object.keys(serverFaults) as ServerFaultKind[],
};

export const faultKinds = [processFaults, networkFaults, ...Object.values(siteFaults)].flatMap((kinds) =>
  Object.keys(kinds),
) as readonly FaultKind[];

/** What lock holders can notice: all but the faults of disks and members. */
const holderFaultKinds = faultKinds.filter(
  (kind) => !(kind in processFaults) || /^(kill|pause|rolling|server)-/.test(kind),
);

/** The kinds that a run draws from: those that it names or that suit its workload, if they can happen to its storage. */
export function wantedKinds(run: {
  readonly faults: readonly FaultKind[] | null;
  readonly workload: string;
  readonly storage: keyof typeof kindsOf;
}): readonly FaultKind[] {
  const impossible = kindsOf[run.storage === 'sqlite' ? 'postgres' : 'sqlite'];
  const kinds = run.faults ?? (run.workload === 'holders' ? holderFaultKinds : faultKinds);
  return kinds.filter((kind) => !impossible.includes(kind));
}
