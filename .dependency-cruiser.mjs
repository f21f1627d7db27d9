/** What is pure, and so may be imported by the core. */
const pure = ['shared/lib', 'shared/rules'];
const [protocol, io, ports] = ['shared/protocol', 'shared/io', 'consensus/ports'];
const [config, lifecycle, metrics, tls, network, runtime] = [
  'config',
  'lifecycle',
  'metrics',
  'tls',
  'network',
  'process',
].map((room) => `platform/${room}`);

/** What each folder of src/ imports besides itself. Reading top to bottom is reading from the core outwards. */
const imports = {
  [protocol]: [],
  'shared/lib': [],
  'shared/rules': ['shared/lib'],
  [io]: [],
  raft: pure,
  'state-machine': pure,
  'backup-format': ['state-machine', ...pure],
  [ports]: ['raft'],
  [config]: [io, ...pure],
  [lifecycle]: pure,
  [tls]: [metrics, lifecycle, config, io, ...pure],
  [metrics]: [config],
  [network]: [config, io, ...pure],
  [runtime]: [config, io, ...pure],
  storage: [ports, 'raft', runtime, config, metrics, io, ...pure],
  transport: [ports, 'raft', tls, network, config, metrics, io, ...pure],
  consensus: ['raft', runtime, lifecycle, config, metrics, ...pure],
  services: ['backup-format', 'consensus', 'state-machine', runtime, metrics, lifecycle, config, 'shared'],
  cluster: ['services', 'consensus', 'state-machine', tls, network, lifecycle, config, 'shared'],
  http: ['cluster', 'services', 'consensus', 'state-machine', runtime, metrics, tls, network, config, 'shared'],
};

/**
 * The rooms of a folder, each of which imports only itself and those before it. The loose files of a folder compose its rooms:
 * no room imports them, unless one is listed like a room.
 */
const rooms = {
  raft: ['state', 'replication', 'membership', 'election', 'roles'],
  'state-machine': [
    ...['commands', 'json', 'tables', 'keyspace'],
    ...['idempotency', 'quota', 'schemas', 'leases', 'auth', 'locks', 'kv', 'restore', 'erasure'],
    ...['state.ts', 'snapshot', 'apply'],
  ],
  'state-machine/keyspace': ['records', 'history', 'versions'],
  consensus: [
    'ports',
    'consensus.config.ts',
    'callers',
    'reports',
    'contract',
    'members',
    'snapshots',
    'comparison',
    'loop',
    'start',
  ],
  storage: ['errors', 'entities', 'migrations', 'sql', 'sqlite', 'postgres'],
  transport: ['wire', 'links'],
  cluster: [
    'dto',
    'client',
    'level',
    'bootstrap',
    'recovery',
    'alarms',
    'warnings',
    'removal',
    'membership',
    'joining',
    'status',
  ],
  [config]: ['values', 'table', 'suggestions', 'reading'],
  http: ['telemetry', 'connections', 'responses', 'requests', 'server', 'hooks', 'guards', 'openapi'],
  services: [
    ...['context', 'jwt', 'auth', 'limits', 'validation', 'gateway', 'health'],
    ...['kv', 'schema', 'lease', 'lock', 'watch', 'token', 'quota', 'backup'],
  ],
  'services/watch': ['hub'],
};

const folders = Object.keys(imports);
const either = (names) => names.join('|');

const pathOf = (room) => (room.endsWith('.ts') ? `${room.replaceAll('.', '\\.')}$` : `${room}/`);

const reach = folders.map((folder) => ({
  name: `${folder}-imports`,
  severity: 'error',
  comment: `src/${folder} imports ${[folder, ...imports[folder]].join(', ')}.`,
  from: { path: `^src/${folder}/`, pathNot: '\\.(spec|module)\\.ts$' },
  to: { path: '^src/', pathNot: `^src/(${either([folder, ...imports[folder]])})/` },
}));

const wiring = folders.map((folder, rank) => ({
  name: `${folder}-module-wires-downwards`,
  severity: 'error',
  comment: 'A *.module.ts file wires implementations from any folder above its own in the list.',
  from: { path: `^src/${folder}/[^/]+\\.module\\.ts$` },
  to: { path: '^src/', pathNot: `^src/(${either(folders.slice(0, rank + 1))})/` },
}));

const withinRooms = Object.entries(rooms).flatMap(([folder, names]) =>
  names.map((room, rank) => ({
    name: `${folder}-${room}-imports`,
    severity: 'error',
    comment: `src/${folder}/${room} imports, of its own folder, ${names.slice(0, rank + 1).join(', ')}.`,
    from: { path: `^src/${folder}/${pathOf(room)}`, pathNot: '\\.spec\\.ts$' },
    to: { path: `^src/${folder}/`, pathNot: `^src/${folder}/(${either(names.slice(0, rank + 1).map(pathOf))})` },
  })),
);

const source = '^src/|^packages/[^/]+/src/';
const tier = '(unit|integration|e2e|system|soak|audit)';

const tests = [
  {
    name: 'tiers-stand-alone',
    comment: 'What two tiers share belongs in test/support.',
    from: { path: `^(.*test/${tier}/)` },
    to: { path: `(^|/)test/${tier}/`, pathNot: '^$1' },
  },
  {
    name: 'nothing-imports-a-tier',
    from: { pathNot: `(^|/)test/${tier}/` },
    to: { path: `(^|/)test/${tier}/` },
  },
  { name: 'support-imports-no-tool', from: { path: '(^|/)test/support/' }, to: { path: '^test/tools/' } },
  { name: 'source-imports-no-test', from: { path: source, pathNot: '\\.spec\\.ts$' }, to: { path: '(^|/)test/' } },
  {
    name: 'units-open-no-sockets',
    comment: 'A spec with sockets or processes belongs in the integration or e2e tier.',
    from: { path: ['(^|/)test/unit/', '(^|/)src/.*\\.spec\\.ts$'] },
    to: {
      path: ['^(node:)?(child_process|https?|net|tls)$', '^test/support/(cluster/|postgres/|eventually|ports|raftctl)'],
      dependencyTypesNot: ['type-only'],
    },
  },
].map((rule) => ({ ...rule, severity: 'error' }));

export default {
  forbidden: [
    ...reach,
    ...wiring,
    ...withinRooms,
    ...tests,
    {
      name: 'routes-stand-alone',
      severity: 'error',
      comment: 'A route imports, of http/, its own folder, routes/shared and index.ts.',
      from: { path: '^src/http/routes/([^/]+)/', pathNot: '\\.spec\\.ts$' },
      to: { path: '^src/http/', pathNot: '^src/http/(routes/($1|shared)/|index\\.ts$)' },
    },
    {
      name: 'own-settings',
      severity: 'error',
      comment: 'These modules see only their own namespace of the configuration.',
      from: { path: '^src/(consensus|storage|transport)/', pathNot: '\\.(config|spec)\\.ts$' },
      to: { path: '^src/platform/config/(config\\.module|table/settings)\\.ts$' },
    },
    {
      name: 'services-know-no-protocol',
      severity: 'error',
      from: { path: '^src/services/' },
      to: { path: 'node_modules/(fastify|@nestjs/(platform-fastify|swagger))/|^(node:)?https?$' },
    },
    {
      name: 'pure',
      severity: 'error',
      comment:
        'The core and its helpers import no package and no node module; shared/lib/ has functions of bytes from buffer and pretty-bytes.',
      from: { path: '^src/(shared/(lib|rules)|raft|state-machine)/', pathNot: '\\.spec\\.ts$' },
      to: {
        dependencyTypes: ['npm', 'npm-dev', 'npm-peer', 'npm-optional', 'core'],
        pathNot: 'node_modules/(sorted-btree|pretty-bytes)/|^(node:)?buffer$',
      },
    },
    {
      name: 'buffer-in-lib',
      severity: 'error',
      from: { path: '^src/(raft|state-machine)/', pathNot: '\\.spec\\.ts$' },
      to: { path: '^(node:)?buffer$|node_modules/pretty-bytes/' },
    },
    {
      name: 'sorted-btree-in-state-machine',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/state-machine/' },
      to: { path: 'node_modules/sorted-btree/' },
    },
    {
      name: 'front-door',
      severity: 'error',
      comment: 'raft/ and state-machine/ are entered through index.ts.',
      from: { path: '^src/', pathNot: '^src/(raft|state-machine)/' },
      to: { path: '^src/(raft|state-machine)/', pathNot: '^src/(raft|state-machine)/index\\.ts$' },
    },
    {
      name: 'keyspace-front-door',
      severity: 'error',
      comment: 'Only the keyspace knows slots and the encoding of keys. It is entered through its index.ts.',
      from: { path: '^src/state-machine/', pathNot: '^src/state-machine/keyspace/|\\.spec\\.ts$' },
      to: { path: '^src/state-machine/keyspace/', pathNot: '^src/state-machine/keyspace/index\\.ts$' },
    },
    {
      name: 'typeorm-in-storage',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/storage/' },
      to: { path: 'node_modules/(typeorm|@nestjs/typeorm|pg|better-sqlite3)/' },
    },
    {
      name: 'opentelemetry-in-traces',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/http/telemetry/traces/' },
      to: { path: 'node_modules/@opentelemetry/' },
    },
    {
      name: 'traces-on-demand',
      severity: 'error',
      comment: 'A node that does not trace does not load the SDK.',
      from: { path: '^src/', pathNot: '^src/http/telemetry/traces/' },
      to: { path: '^src/http/telemetry/traces/', dynamic: false },
    },
    {
      name: 'sockets-in-transport',
      severity: 'error',
      from: {
        path: '^src/',
        pathNot: [
          '^src/(transport/|platform/tls/|shared/io/|http/hooks/client-certificate\\.ts$|raftd/node-supervisor\\.ts$)',
          // This only makes the TLS options of the driver.
          '^src/storage/postgres/load-tls-files\\.ts$',
          // This only parses addresses.
          '^src/platform/config/values/networks\\.ts$',
        ],
      },
      to: {
        path: '(node_modules/@nestjs/microservices/|^(node:)?net$|^(node:)?tls$)',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'client-stands-alone',
      severity: 'error',
      comment:
        'The client knows the responses of the server, and bundles only its cron parser and its codecs of bytes.',
      from: { path: '^packages/client/src/', pathNot: '^packages/client/src/nestjs/' },
      to: {
        pathNot:
          '^packages/client/src/|^src/shared/(protocol/|io/|rules/open-prefix|lib/(address|assert|duration|json/))|node_modules/(croner|@exodus/bytes)/',
        dependencyTypesNot: ['core'],
      },
    },
    {
      name: 'client-and-nest',
      severity: 'error',
      comment: 'What is for Nest needs Nest alone, and the rest of the client does not need it.',
      from: { path: '^packages/client/src/nestjs/' },
      to: {
        pathNot: '^packages/client/src/|^src/shared/(protocol/|io/|lib/duration)|node_modules/@nestjs/(common|core)/',
        dependencyTypesNot: ['core'],
      },
    },
    {
      name: 'nest-is-optional',
      severity: 'error',
      from: { path: '^packages/client/src/', pathNot: '^packages/client/src/nestjs/' },
      to: { path: '^packages/client/src/nestjs/' },
    },
    {
      name: 'raftctl-stands-alone',
      severity: 'error',
      comment:
        "raftctl knows the server's responses, backup files, text decoder and byte budget, but neither its state machine nor its services.",
      from: { path: '^packages/cli/src/' },
      to: {
        path: '^src/',
        pathNot: '^src/(shared|backup-format)/',
      },
    },
    {
      name: 'console-uses-the-public-client',
      severity: 'error',
      from: { path: '^packages/console/src/' },
      to: {
        path: '^src/|^packages/(cli|client)/src/',
        // The rules that the console shares with raftctl.
        pathNot: [
          '^src/shared/(protocol|rules)/',
          '^packages/client/src/(values/(bytes|bigint-json)|jobs/(job-(list|record|status|texts)|run-request)|locking/lock-queue)',
        ],
      },
    },
    { name: 'no-circular', severity: 'error', from: { path: [source, '^scripts/'] }, to: { circular: true } },
    {
      name: 'no-orphans',
      severity: 'error',
      from: { orphan: true, path: source, pathNot: ['\\.spec\\.ts$', '\\.(d|browser)\\.ts$'] },
      to: {},
    },
  ],
  options: {
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules|(^|/)dist/' },
  },
};
