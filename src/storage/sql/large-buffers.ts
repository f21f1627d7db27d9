import { MessageChannel } from 'node:worker_threads';

/** Copying a smaller buffer, or leaving it to the garbage collector, costs less than transferring it. */
const transferredBytesMin = 64 * 1024;

/** A buffer that is transferred to a closed port is freed at once. */
const { port1: closedPort } = new MessageChannel();
closedPort.close();

/** The buffers to transfer to another thread: those that a large view covers entirely. Undefined if there are none. */
export function transferable(views: readonly Uint8Array[]): ArrayBuffer[] | undefined {
  let buffers: ArrayBuffer[] | undefined;
  for (const view of views) {
    if (
      view.length >= transferredBytesMin &&
      view.buffer instanceof ArrayBuffer &&
      view.buffer.byteLength === view.length
    ) {
      (buffers ??= []).push(view.buffer);
    }
  }
  return buffers;
}

/** Frees what is {@link transferable}, and so empties its views. The garbage collector would let tens of megabytes pile up. */
export function freeLarge(views: readonly Uint8Array[]): void {
  const buffers = transferable(views);
  if (buffers !== undefined) {
    closedPort.postMessage(null, buffers);
  }
}
