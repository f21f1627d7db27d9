/** Measures raftdb on this machine: `npm run bench -- --help`. */
import { UsageError } from './bench/command.js';
import type { Command } from './bench/command.js';
import { client } from './bench/client.js';
import { compare } from './bench/compare.js';
import { failover } from './bench/failover.js';
import { fairness } from './bench/fairness.js';
import { growth } from './bench/growth.js';
import { leases } from './bench/leases.js';
import { limits } from './bench/limits.js';
import { liveConfig } from './bench/live-config.js';
import { lone } from './bench/lone.js';
import { memory } from './bench/memory.js';
import { overload } from './bench/overload.js';
import { rights } from './bench/rights.js';
import { slow } from './bench/slow.js';
import { snapshot } from './bench/snapshot.js';
import { start } from './bench/start.js';
import { suite } from './bench/suite.js';
import { telemetry } from './bench/telemetry.js';
import { tls } from './bench/tls.js';
import { tree } from './bench/tree.js';
import { upgrade } from './bench/upgrade.js';
import { watch } from './bench/watch.js';
import { webConsole } from './bench/web-console.js';
import { stopAsked } from '../test/support/cluster/stop-asked.js';

const HELP = `npm run bench -- [COMMAND] [FLAGS]

Starts everything that it measures on this machine and writes all figures to bench-results/.
Flags are shown with their defaults.

             requests of every kind, beside etcd and a bare HTTP server; --quick gives a first impression
             --only put,get,values,many,txn,mixed,open --blocks 5 --seconds 2 --storage sqlite
  compare    this build beside the builds in --from FOLDER,FOLDER and etcd (by h2load and npm etcd3), as ratios; needs wrk
             --only write64,write256,read64,gets256,puts1,puts64,puts256 --rounds 6 --seconds 10 --warm-up 6
             --node PROGRAM runs nodes and clients with another Node.js; --no-etcd; --bare adds servers without Raft; --chart FILE.svg draws the rates
  lone       one call at a time, with the CPU time of each main thread: cold and warm writes beside a minimal replicated store (the floor),
             their callbacks, promises and allocations, locks and watches beside npm etcd3, and idle nodes; --from FOLDER,FOLDER adds builds
             --only writes,counts,lock,watch,idle --warm-after 10000 --calls 1000 --seconds 10
  growth     rates and memory by number of keys, size of values and number of nodes
             --only keys,values,nodes --keys-max 1000000 --blocks 3 --seconds 2
  memory     memory of empty, filled and busy nodes, beside etcd
             --keys 1000000 --minutes 2
  limits     three nodes under a memory cap (cgroups), filled until they refuse and then operated; exits 1 after a kill or a loss
             --only memory --memory-mib 1024 --value-bytes 100,10240,1000000 --slow-clients 400
             --steps overwrite,backup,restart,replace,slow,verify,delete; --no-cgroups judges by peak RSS instead
             peak memory and the longest small PUT beside bulk requests to a full store
             --only bulk --memory-mib 1024 --shapes values,small-keys,tiny-keys,shuffled-keys,transactions,listings --connections 16
             the longest stall by one request, and PUT beside lock waiters, at these sizes and ten times them
             --only stalls,waiters --keys 1000000 --waiters 2000 --scales 1,10 --blocks 3 --seconds 2
  overload   writes at twice the maximum rate; a follower that is stopped or killed
             --seconds 10 --connections 3000 --blocks 3
  fairness   the latency of one client, alone and beside another that offers ten times its rate limit
             --rate 500 --blocks 3 --seconds 3 --lead-in 1
  snapshot   writes while snapshots are taken, and the time until a node that starts answers
             --keys 1000000 --seconds 20 --restarts 3
  failover   what three clients notice when a node fails, beside etcd; exits 1 if a requirement is missed; needs network namespaces and ip
             --only endpoints,balanced,etcd --faults leader-killed,follower-frozen,follower-isolated,leader-frozen,leader-isolated
             --runs 5 --seconds 12 --event-wait 2 (further seconds for late events) --etcd-attempt-ms 15000; --from FOLDER measures that build
  slow       this client beside those in --from FOLDER,FOLDER, at a healthy cluster that large writes or many clients make slow
             --only overload,crowd --setups endpoints,balanced --rounds 4 --seconds 6 --overload-clients 300 --crowd-clients 1000
             --pause-ms 250 is the mean pause of a client between its calls
  watch      how soon readers hear of changes, beside etcd, and what readers cost that hear of none or do not read
             --only delays,quiet,stalled --blocks 3 --seconds 4 --quiet 10000
  leases     what renewing leases costs, and how fast locks are, beside etcd
             --only renewals,free,turns --blocks 3 --seconds 4 --leases 10000
  client     the client package, beside a bare client of node:http, and a burst of puts under a lock
             --blocks 7 --seconds 2 --burst 100000
  config     what it costs an application with a LiveConfig when all keys of its folder are rewritten; --from FOLDER takes that build's client
             --keys 1000,10000 --only burst,copy,invalid,trickle --seconds-max 60
  console    PUT under full load while Chromium shows the web console, beside an empty tab
             --blocks 7 --seconds 3
  tree       listings by delimiter, of large folders beside small ones
             --keys 1000000 --runs 200
  start      how long raftctl takes, beside a program that does nothing
             --runs 25
  rights     what a permission check costs, and requests with a JWT beside those with a secret
             --tokens 1000 --rounds 11
  tls        requests on kept connections with TLS, beside those without
             --blocks 5 --seconds 3
  telemetry  PUT with the full request log, and with traces sampled at 1 %, beside PUT with neither
             --blocks 11 --seconds 2 --warm-up 6 --nodes 3
  upgrade    a rolling upgrade from the build in --from FOLDER, under writers, readers and lock holders; --kill ends nodes by kill -9
             --order 1,2,3 --writes 2000`;

const commands: Readonly<Record<string, Command>> = {
  suite,
  compare,
  lone,
  growth,
  memory,
  limits,
  overload,
  fairness,
  snapshot,
  failover,
  slow,
  watch,
  leases,
  client,
  config: liveConfig,
  console: webConsole,
  tree,
  start,
  rights,
  tls,
  telemetry,
  upgrade,
};

// Writers and readers of a bench that failed would go on.
process.exit(await main(process.argv.slice(2)));

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(HELP);
    return 0;
  }
  // Each node and each folder listens for the end of this process, to end with it.
  process.setMaxListeners(50);
  void stopAsked().then(() => process.exit(1));
  const [name = 'suite', ...flags] = args[0]?.startsWith('-') === false ? args : ['suite', ...args];
  try {
    const run = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (run === undefined) {
      throw new UsageError(`there is no bench "${name}"`);
    }
    await run(name, flags);
    return Number(process.exitCode ?? 0);
  } catch (error) {
    if (error instanceof UsageError) {
      console.error(`${error.message}\n\n${HELP}`);
      return 2;
    }
    console.error(error);
    return 1;
  }
}
