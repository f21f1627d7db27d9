import type { Run } from '../run.js';
import { Simulator } from '../simulator.js';

const simulator = new Simulator();

process.on('message', ({ run, keepsTrace }: { run: Run; keepsTrace: boolean }) => {
  void simulator.run(run, keepsTrace).then((result) => process.send?.(result));
});
process.on('disconnect', () => process.exit(0));
