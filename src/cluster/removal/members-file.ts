import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { readMountedText } from '../../shared/io/mounted-files.js';
import { counted } from '../../shared/lib/counted.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { parseOrdinalName } from '../../shared/rules/ordinal-name.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { isSurplus, parseMemberCount } from './surplus-members.js';

/** Milliseconds between two reads of the file: there is no event when a mounted ConfigMap is replaced. */
const intervalMs = 1000;

/** Characters of an unusable content that are shown. */
const shownTextMax = 40;

/** How long an announced size overrides the file: longer than a kubelet takes to update a mounted ConfigMap. */
const announcementMs = 180_000;

/** The number that the file is about to have (ADR 10). */
export interface AnnouncedSize {
  readonly members: number;
  /** Surplus members turn clients away, but stay members. */
  readonly drainOnly: boolean;
}

/** Follows the file that says how many members are wanted. */
@Injectable()
@Periodic({ stage: 'listening', firstRun: 'awaited' })
export class MembersFile implements PeriodicTask {
  private readonly log = new ThrottledLogger(new Logger('Node'), performance);
  private current: number | null = null;
  private announced: (AnnouncedSize & { readonly untilMs: number }) | null = null;

  constructor(@Inject(SETTINGS) private readonly settings: Settings) {}

  /** Whether the settings name a file. */
  get isGiven(): boolean {
    return this.settings.membersFile !== null;
  }

  /** How many members are wanted; null if the file does not say. */
  get count(): number | null {
    return this.announced?.members ?? this.current;
  }

  /** Whether removals wait for clients to move. */
  get isDraining(): boolean {
    return this.announced?.drainOnly === true;
  }

  /** Whether clients should leave this node, because the announced size has no place for it. */
  get isLeaving(): boolean {
    return this.announced !== null && this.hasNoPlaceFor(this.settings.id);
  }

  /** Overrides the file for a while. If the file never follows, the cluster returns to its former size. */
  announce(size: AnnouncedSize): void {
    this.announced = { ...size, untilMs: performance.now() + announcementMs };
    const line = `a size of ${size.members} is announced${size.drainOnly ? ': surplus members are draining' : ''}`;
    this.log.onChange('log', line, { subject: 'announcement' });
  }

  /** Whether the file has no place for the member `id`. */
  hasNoPlaceFor(id: string): boolean {
    const { count } = this;
    return count !== null && isSurplus(id, { nodeId: this.settings.id, count });
  }

  /** Whether the file has a place for this node. */
  get hasPlace(): boolean {
    const { id } = this.settings;
    return this.count !== null && parseOrdinalName(id) !== null && !this.hasNoPlaceFor(id);
  }

  get intervalMs(): number | null {
    return this.isGiven ? intervalMs : null;
  }

  async run(): Promise<void> {
    if (this.announced !== null && performance.now() >= this.announced.untilMs) {
      this.announced = null;
      this.log.forget('announcement');
    }
    const path = this.settings.membersFile ?? '';
    try {
      const text = await readMountedText(path);
      this.current = parseMemberCount(text);
      if (this.current === null) {
        this.warn(`${path} holds ${JSON.stringify(oneLine(text, shownTextMax))} instead of a number of members`);
      } else {
        this.log.onChange('log', `the members file asks for ${counted(this.current, 'member')}`, { subject: 'file' });
      }
    } catch (error) {
      this.current = null;
      this.warn(`the members file cannot be read: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  private warn(reason: string): void {
    this.log.onChange('warn', `${reason}. Until it names a number, no member is removed or refused because of it.`, {
      subject: 'file',
    });
  }
}
