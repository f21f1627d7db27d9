/** Sends the load of the limited client, so that it does not delay the event loop that measures. Ends with its parent. */
import type { Load } from '../load/requests.js';
import { offer } from '../load/send.js';

process.on('message', ({ load, rate }: { readonly load: Load; readonly rate: number }) => {
  void offer(load, rate).then((outcome) => process.send?.(outcome));
});
process.on('disconnect', () => process.exit());
process.send?.('ready');
