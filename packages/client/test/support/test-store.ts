import { afterEach, beforeEach, jest } from '@jest/globals';
import type { RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from './clients.js';
import { startVirtualClock, stopVirtualClock } from './clock.js';
import { startTestServer } from './in-memory-server.js';

export let server: TestServer;
export let store: RaftdbClient;

/**
 * Gives each test the virtual clock, an empty {@link server} and a client of it, {@link store}. Hooks run in the order of their
 * definition, so an `afterEach` that needs the server goes before this call, and such a `beforeEach` after it.
 */
export function useTestStore(): void {
  beforeEach(async () => {
    startVirtualClock();
    server = await startTestServer();
    store = connect(server.options());
  });

  afterEach(async () => {
    await closeClients();
    await server.stop();
    stopVirtualClock();
    jest.restoreAllMocks();
  });
}
