import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { Command } from 'commander';
import { Forwarder } from '../../../client/src/forwarding/forwarder.js';
import { messageOf } from '../../../client/src/message-of.js';
import { runAsDaemon, withClient } from '../command.js';
import type { Context } from '../command.js';
import { completed, defaultEndpoints } from '../connection.js';
import type { ConnectionOptions } from '../connection.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { proxyHelp } from '../help/other-programs.js';
import { printable } from '../output/escape.js';
import { listenAddressOf, refuseLoop, textOf } from '../proxy/listen-address.js';
import type { ListenAddress } from '../proxy/listen-address.js';
import { ProxyServer } from '../proxy/proxy-server.js';

interface ProxyFlags {
  readonly listen?: string;
  readonly check?: boolean;
}

const defaultAddress = '127.0.0.1:8090';
const checkTimeoutMs = 5000;

export function addProxyCommand(program: Command): void {
  program
    .command('proxy')
    .description('serve the HTTP API on this machine, with failover, safe retries, TLS and the token')
    .option(
      '--listen <address>',
      `unix:PATH or a loopback address; required with a token or --cert (default: ${defaultAddress})`,
    )
    .option('--check', 'exit with 0 if a proxy responds at that address, without contacting a node')
    .addHelpText('after', proxyHelp)
    .action((flags: ProxyFlags, command: Command) =>
      flags.check === true ? check(listenAddressOf(flags.listen ?? defaultAddress)) : withClient(serve)(flags, command),
    );
}

async function serve({ client, options, interruption }: Context<ProxyFlags & ConnectionOptions>): Promise<void> {
  const { endpoints = defaultEndpoints, token, tokenFile, cert } = completed(options);
  if (options.listen === undefined && (token ?? tokenFile ?? cert) !== undefined) {
    throw new CommandFailure(
      `Whoever reaches the proxy can use its credentials. Add --listen unix:PATH for your user alone, or --listen ${defaultAddress} for every user of this machine or pod.`,
      exitCodes.wrongUse,
    );
  }
  const address = listenAddressOf(options.listen ?? defaultAddress);
  refuseLoop(address, endpoints);
  runAsDaemon();
  const interrupted = once(interruption(), 'abort');
  const server = new ProxyServer(new Forwarder(client));
  await server.listen(address);
  process.stderr.write(`Listening on ${printable(textOf(address))}\n`);
  await interrupted;
  await server.stop();
  // A signal is the only way to stop it, so that is no failure.
  process.exitCode = exitCodes.done;
}

async function check(address: ListenAddress): Promise<void> {
  const to = 'path' in address ? { socketPath: address.path } : address;
  // Without an agent, no proxy of the environment applies.
  const request = get({ ...to, path: '/livez', agent: false, signal: AbortSignal.timeout(checkTimeoutMs) });
  const problem = await once(request, 'response').then(([response]) => {
    const { statusCode } = (response as IncomingMessage).destroy();
    return statusCode === 200 ? null : `status ${String(statusCode)}`;
  }, messageOf);
  if (problem !== null) {
    throw new CommandFailure(`No proxy responds at ${textOf(address)}: ${problem}`, exitCodes.notReached);
  }
}
