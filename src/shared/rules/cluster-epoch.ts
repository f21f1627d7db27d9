/** `<name>`, or `<name>.<epoch>-<mark>` after a rescue. The mark distinguishes two rescues with the same epoch. */
const form = /^(?<name>[^.]+)(?:\.(?<epoch>[1-9]\d{0,8})-[0-9a-f]+)?$/;

/** Hexadecimal digits of a mark. */
const markDigits = 8;

/**
 * The id of a cluster after a rescue. Its former members do not accept it as their own.
 *
 * @param random - At least 8 random hexadecimal digits.
 */
export function nextEpoch(clusterId: string, random: string): string {
  const { name, epoch } = readClusterId(clusterId);
  return `${name}.${epoch + 1}-${random.slice(0, markDigits)}`;
}

/**
 * Whether `clusterId` is a later epoch of the same cluster. If two survivors were rescued by mistake, a later epoch of
 * one also counts as later than an earlier epoch of the other, because the id does not say which epoch came from which.
 */
export function isLaterEpoch(clusterId: string, earlier: string): boolean {
  const [now, before] = [readClusterId(clusterId), readClusterId(earlier)];
  return now.name === before.name && now.epoch > before.epoch;
}

/** Whether two ids name the same cluster, in whichever epochs. */
export function isSameCluster(clusterId: string, other: string): boolean {
  return readClusterId(clusterId).name === readClusterId(other).name;
}

/** A cluster that was never rescued is in its first epoch. */
function readClusterId(clusterId: string): { readonly name: string; readonly epoch: number } {
  const { name = clusterId, epoch = '1' } = form.exec(clusterId)?.groups ?? {};
  return { name, epoch: Number(epoch) };
}
