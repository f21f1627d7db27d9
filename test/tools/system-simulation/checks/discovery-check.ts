import type { Discovery, Instance } from '../../../../packages/client/src/index.js';
import type { Change } from '../../../../src/shared/protocol/answers.js';
import type { World } from '../world.js';
import { dataPrefix } from './watch-check.js';

export const servicePrefix = `${dataPrefix}web/`;

/** The client's ten seconds, less the drift of its clock. */
const graceMs = 9500;

/** Requires that one list keeps the instances that return soon after its outage, and equals the store in the end. */
export class DiscoveryCheck {
  private listed: readonly string[] = [];
  private interruptedMs = -Infinity;
  /** The instances that have left the list since the latest interruption. */
  private readonly dropped = new Set<string>();
  private readonly usedDeletions = new Set<Change>();

  constructor(
    private readonly world: World,
    private readonly who: string,
  ) {}

  noteInterruption(): void {
    this.interruptedMs = this.world.clock.nowMs;
    this.dropped.clear();
  }

  take(instances: readonly Instance[]): void {
    const { clock, report } = this.world;
    const ids = instances.map(({ id }) => id);
    const sinceMs = clock.nowMs - this.interruptedMs;
    report.trace(`${this.who} lists ${ids.join()}`);
    for (const id of ids) {
      if (this.dropped.delete(id) && sinceMs < graceMs && !this.takeExcuse(id)) {
        report.violate('discovery', `${this.who} dropped ${id}, which was back ${sinceMs} ms after an outage`);
      }
    }
    this.listed.filter((id) => !ids.includes(id)).forEach((id) => this.dropped.add(id));
    this.listed = ids;
  }

  /** Call it when the store has been quiet for long enough. */
  requireCaughtUp({ instances, status }: Discovery): void {
    const { epoch, report } = this.world;
    const listed = instances.map(({ id, value }) => `${servicePrefix}${id}=${String(value)}`).sort();
    const stored = [...epoch.itemsAt(servicePrefix)].map(([key, { value }]) => `${key}=${String(value)}`).sort();
    report.count('discoveryCompared');
    if (status.state !== 'active') {
      report.violate('recovery', `the discovery of ${this.who} is ${status.state}: ${String(status.error)}`);
    } else if (listed.join() !== stored.join()) {
      report.violate('discovery', `${this.who} lists [${listed.join()}], and the store has [${stored.join()}]`);
    }
  }

  /** Each deliberate deletion of an instance explains one absence. */
  private takeExcuse(id: string): boolean {
    const deletion = this.world.ledger.epochs
      .flatMap(({ log }) => log.flatMap(({ changes }) => changes))
      .filter((change) => change.key === servicePrefix + id && change.type === 'delete' && change.reason !== 'expired')
      .find((change) => !this.usedDeletions.has(change));
    if (deletion !== undefined) {
      this.usedDeletions.add(deletion);
    }
    return deletion !== undefined;
  }
}
