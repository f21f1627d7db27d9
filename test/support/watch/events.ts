/** A change as readers get it, parsed. */
export interface WatchedChange {
  readonly type: 'put' | 'delete';
  readonly key: string;
  readonly value?: unknown;
  readonly createRevision?: number;
  readonly modRevision?: number;
  readonly version?: number;
  readonly reason?: string;
  readonly previous?: unknown;
}

export interface WatchedEvent {
  readonly event: string;
  /** Null: none. */
  readonly id: number | null;
  readonly revision: number;
  readonly more?: boolean;
  readonly changes?: readonly WatchedChange[];
  readonly reason?: string;
  readonly oldest?: number;
}

/** Reads server-sent events as they arrive, however they are cut. */
export class EventReader {
  private rest = '';

  /** @returns The events that are complete. */
  add(text: string): WatchedEvent[] {
    const blocks = (this.rest + text).split('\n\n');
    this.rest = blocks.pop() ?? '';
    return blocks.filter((block) => !block.startsWith(':')).map(eventOf);
  }
}

function eventOf(block: string): WatchedEvent {
  const fields = new Map<string, string>();
  for (const line of block.split('\n')) {
    const colon = line.indexOf(': ');
    fields.set(line.slice(0, colon), line.slice(colon + 2));
  }
  const id = fields.get('id');
  const data = JSON.parse(fields.get('data') ?? 'null') as Omit<WatchedEvent, 'event' | 'id'>;
  return { event: fields.get('event') ?? '', id: id === undefined ? null : Number(id), ...data };
}
