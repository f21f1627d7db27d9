import { rm } from 'node:fs/promises';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
// For all tiers, because they share Jest's workers.
import '../aged-clock.mjs';

/**
 * Jest's Node environment with an ordinary global object. In Jest's own, each use of a global such as `Math` goes through an
 * interceptor and a proxy, which V8 cannot optimize. Each spec file still has its own context.
 */
export default class PlainGlobalsEnvironment extends TestEnvironment {
  constructor(config, context) {
    // The base class has no option for how it creates the context.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    // See ../temporary-folder.ts.
    this.global.temporaryFolders = [];
  }

  async teardown() {
    await Promise.all(this.global.temporaryFolders.map((folder) => rm(folder, { recursive: true, force: true })));
    await super.teardown();
  }
}
