import { AsyncLocalStorage } from 'node:async_hooks';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/**
 * The storages that the current spec file has enabled, among them one of Jest's. Before Node.js 24, each slows down every promise of the
 * worker until it is disabled.
 */
const storages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  storages.add(this);
  return run.apply(this, args);
};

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
  }

  async teardown() {
    storages.forEach((storage) => storage.disable());
    storages.clear();
    await super.teardown();
  }
}
