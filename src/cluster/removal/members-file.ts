import { readFile } from 'node:fs/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { oneLine } from '../../lib/one-line.js';
import { parseOrdinalName } from '../../lib/ordinal-name.js';
import { QuietLog } from '../../lib/quiet-log.js';
import { Watch } from '../../services/call/watch.js';
import { isSurplus, parseMemberCount } from './surplus-members.js';

/** Milliseconds between two reads of the file: there is no event when a mounted ConfigMap is replaced. */
const intervalMs = 1000;

/** Characters of an unusable content that are shown. */
const shownTextMax = 40;

/** Follows the file that says how many members are wanted. */
@Injectable()
export class MembersFile extends Watch {
  private readonly log = new QuietLog(new Logger('Node'), performance);
  private current: number | null = null;

  constructor(@Inject(SETTINGS) private readonly settings: Settings) {
    super();
  }

  /** Whether the settings name a file. */
  get isGiven(): boolean {
    return this.settings.membersFile !== null;
  }

  /** How many members are wanted; null if the file does not say. */
  get count(): number | null {
    return this.current;
  }

  /** Whether the file has no place for the member `id`. */
  hasNoPlaceFor(id: string): boolean {
    return this.current !== null && isSurplus(id, { nodeId: this.settings.id, count: this.current });
  }

  /** Whether the file has a place for this node. */
  get hasPlace(): boolean {
    const { id } = this.settings;
    return this.current !== null && parseOrdinalName(id) !== null && !this.hasNoPlaceFor(id);
  }

  /** Resolves after the first look. */
  async start(): Promise<void> {
    if (this.isGiven) {
      this.lookEvery(intervalMs);
      await this.look();
    }
  }

  protected override async lookOnce(): Promise<void> {
    const path = this.settings.membersFile ?? '';
    try {
      const text = await readFile(path, 'utf8');
      this.current = parseMemberCount(text);
      if (this.current === null) {
        this.warn(`${path} holds ${JSON.stringify(oneLine(text, shownTextMax))} instead of a number of members`);
      } else {
        this.log.onChange('log', `the members file asks for ${this.current} members`, { subject: 'file' });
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
