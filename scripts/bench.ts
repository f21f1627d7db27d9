/** Measures raftdb on this machine: `npm run bench -- --help`. */
import { UsageError } from './bench/command.js';
import type { Command } from './bench/command.js';
import { compare } from './bench/compare.js';
import { cost } from './bench/cost.js';
import { counters } from './bench/counters.js';
import { erase } from './bench/erase.js';
import { failover } from './bench/failover.js';
import { fairness } from './bench/fairness.js';
import { jwt } from './bench/jwt.js';
import { limits } from './bench/limits.js';
import { liveConfig } from './bench/live-config.js';
import { lone } from './bench/lone.js';
import { memory } from './bench/memory.js';
import { overload } from './bench/overload.js';
import { slow } from './bench/slow.js';
import { snapshot } from './bench/snapshot.js';
import { telemetry } from './bench/telemetry.js';
import { upgrade } from './bench/upgrade.js';
import { webConsole } from './bench/web-console.js';
import { wide } from './bench/wide.js';
import { stopAsked } from '../test/support/cluster/stop-asked.js';

const HELP = `npm run bench -- COMMAND [FLAGS]

Starts everything that it measures on this machine and writes all figures to bench-results/.
Flags are shown with their defaults.

  compare    this build beside the builds in --from FOLDER,FOLDER and etcd (by h2load and npm etcd3), as ratios; needs wrk
             --only write64,write256,read64,gets256,puts1,puts64,puts256 (also bulk16) --rounds 6 --seconds 10 --warm-up 6
             --node PROGRAM runs nodes and clients with another Node.js; --no-etcd; --bare adds servers without Raft; --chart FILE.svg draws the rates
             --postgres gives the nodes of each build a Postgres server, whose processor time is not counted
  wide       every feature through REST, the client, raftctl and the proxy, beside etcd, with the worst ratios first; exits 1 after a wrong result
             needs etcd and etcdctl; --seed 1 varies the inputs; --from FOLDER adds that build; --list prints the names of the rows
             --only PATTERN selects rows by a regular expression; --repeat 1 (3 with --only) multiplies the turns and the warm-up
  cost       CPU time and allocations per call, beside the builds in --from FOLDER,FOLDER; shows about 3 %; needs Linux and taskset
             --only puts1,gets1,puts64,gets256 (also puts256,locks1) --seconds 20 --warm-up 20 (both per workload); --node PROGRAM
             --encrypted gives this build a key, and --limits 0 that many limits of prefixes
  lone       one call at a time, with the CPU time of each main thread: cold and warm writes beside a minimal replicated store (the floor),
             locks and watches beside npm etcd3, and idle nodes; --from FOLDER,FOLDER adds builds
             --only writes,lock,watch,idle --warm-after 10000 --calls 1000 --seconds 10
  memory     memory of empty, filled and busy nodes, beside etcd
             --keys 1000000 --minutes 2
  limits     three nodes under a memory cap (cgroups), filled until they refuse and then operated; exits 1 after a kill or a loss
             --only memory --memory-mib 1024 --value-bytes 100,10240,1000000 --slow-clients 400
             --steps overwrite,backup,restart,encrypt,rotate,replace,slow,verify,delete; --no-cgroups judges by peak RSS instead
             peak memory and the longest small PUT beside bulk requests to a full store
             --only bulk --memory-mib 1024 --shapes values,small-keys,tiny-keys,shuffled-keys,transactions,listings --connections 16
             the longest stall by one request, and PUT beside lock waiters, at these sizes and ten times them
             --only stalls,waiters --keys 1000000 --waiters 2000 --scales 1,10 --blocks 3 --seconds 2
  overload   writes at twice the maximum rate; a follower that is stopped or killed
             --only flood,followers --seconds 10 --connections 3000 --blocks 3
             writes at a multiple of the capacity that do not wait for earlier ones, beside a lock and a lease; --from FOLDER measures that build
             --only open-loop --times 4 --load-seconds 45 --writes puts,batches,transactions --callers client,rest
             --disk-ms 800,0 is added to each write of the log; --clients 1 --timeout-ms 0 (the default of the caller)
  fairness   the latency of one client, alone and beside another that offers ten times its rate limit
             --rate 500 --blocks 3 --seconds 3 --lead-in 1
  snapshot   writes to one node while it takes snapshots, beside writes while it takes none
             --keys 1000000 --seconds 20
  failover   what three clients notice when a node fails, beside etcd; exits 1 if a requirement is missed; needs network namespaces and ip
             --only endpoints,balanced,etcd --faults leader-killed,follower-frozen,follower-isolated,leader-frozen,leader-isolated
             --runs 5 --seconds 12 --event-wait 2 (further seconds for late events) --etcd-attempt-ms 15000; --from FOLDER measures that build
  slow       this client beside those in --from FOLDER,FOLDER, at a healthy cluster that large writes or many clients make slow
             --only overload,crowd --setups endpoints,balanced --rounds 4 --seconds 6 --overload-clients 300 --crowd-clients 1000
             --pause-ms 250 is the mean pause of a client between its calls
  counters   increment beside update, while separate clients contend for one key
             --clients 16 --rounds 5 --seconds 3
  erase      what writers notice of steady erases, and how long each takes; exits 1 after a failed write
             --data-mib 100 --writers 16 --seconds 60; --postgres; --encrypted
  config     what it costs an application with a LiveConfig when all keys of its folder are rewritten; --from FOLDER takes that build's client
             --keys 1000,10000 --only burst,copy,invalid,trickle --seconds-max 60
  console    PUT under full load while Chromium shows the web console, beside an empty tab
             --blocks 7 --seconds 3
  jwt        requests with a known JWT, beside those with a secret
             --rounds 11
  telemetry  PUT with the full request log, and with traces sampled at 1 %, beside PUT with neither
             --blocks 11 --seconds 2 --warm-up 6 --nodes 3
  upgrade    a rolling upgrade from the build in --from FOLDER, under writers, readers and lock holders; --kill ends nodes by kill -9
             --order 1,2,3 --writes 2000`;

const commands: Readonly<Record<string, Command>> = {
  compare,
  wide,
  cost,
  lone,
  memory,
  limits,
  overload,
  fairness,
  snapshot,
  failover,
  slow,
  counters,
  erase,
  config: liveConfig,
  console: webConsole,
  jwt,
  telemetry,
  upgrade,
};

// Writers and readers of a bench that failed would go on.
process.exit(await main(process.argv.slice(2)));

async function main(args: readonly string[]): Promise<number> {
  const [name, ...flags] = args;
  if (name === undefined || args.includes('--help') || args.includes('-h')) {
    console.log(HELP);
    return 0;
  }
  // Each node and each folder listens for the end of this process, to end with it.
  process.setMaxListeners(50);
  void stopAsked().then(() => process.exit(1));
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
