import { ByteWriter, encodeText } from '../../../shared/lib/bytes.js';
import type {
  EventChange,
  EventContents,
  EventEncoder,
  EventFormat,
} from '../../../services/watch/hub/event-encoder.js';
import { encodingMember, revisionsJson, valueJson } from '../../../state-machine/index.js';
import type { RangeItem, Value } from '../../../state-machine/index.js';

/** How events are written: server-sent events, or one JSON object a line. */
export type EventForm = 'sse' | 'lines';

export function eventFormat(form: EventForm): EventFormat {
  return { name: form, createEncoder: (contents, partBytesMax) => new EventWriter(form, contents, partBytesMax) };
}

const nothing: Value = { value: encodeText('null') };

/**
 * Size of the events of a revision that does not fit into one, as a part of the largest event: each reader that does not read keeps one
 * of them in memory.
 */
const longPart = 1 / 4;

const newline = 0x0a;
const carriageReturn = 0x0d;
const space = 0x20;

/** Writes events as the subscription wants them, one for each revision. */
class EventWriter implements EventEncoder {
  private events = new ByteWriter(1024);
  /** Changes of the revision that is being written, as the elements of a JSON array. */
  private changes = new ByteWriter(1024);
  /** The revision that is being written; null: none. */
  private open: number | null = null;
  lastId: number | null = null;

  /** Whether the open revision has several events. */
  private isLong = false;
  /** Size of the changes that the first of them will have; null: not known yet. */
  private markedBytes: number | null = null;

  /** @param partBytesMax - A revision with more bytes than this is cut into several events. */
  constructor(
    private readonly form: EventForm,
    private readonly subscription: EventContents,
    private readonly partBytesMax: number,
  ) {}

  get openRevision(): number | null {
    return this.open;
  }

  get size(): number {
    return this.events.size;
  }

  get isEmpty(): boolean {
    return this.events.size === 0 && this.changes.size === 0;
  }

  reopen(revision: number | null): void {
    this.open = revision;
    this.isLong = true;
    this.markedBytes = null;
  }

  add(revision: number, change: EventChange): 'fits' | 'marked' | 'full' {
    if (this.open !== revision) {
      this.open = revision;
      this.isLong = false;
      this.markedBytes = null;
    }
    this.change(change, this.changes.size === 0 ? '' : ',');
    const { size } = this.changes;
    if (size >= (this.isLong ? this.partBytesMax * longPart : this.partBytesMax)) {
      this.writeRevision(revision, { hasMore: true, bytes: this.markedBytes ?? size });
      this.reopen(revision);
      return 'full';
    }
    if (!this.isLong && this.markedBytes === null && size >= this.partBytesMax * longPart) {
      this.markedBytes = size;
      return 'marked';
    }
    return 'fits';
  }

  close(): void {
    if (this.open !== null) {
      this.writeRevision(this.open, { hasMore: false, bytes: this.changes.size });
      this.open = null;
    }
  }

  discard(): void {
    this.events = new ByteWriter(256);
    this.changes = new ByteWriter(256);
    this.open = null;
  }

  present(revision: number, items: readonly RangeItem[]): void {
    this.reopen(revision);
    for (const { key, ...stored } of items) {
      this.add(revision, { key, stored });
    }
    if (this.changes.size > 0) {
      this.writeRevision(revision, { hasMore: true, bytes: this.changes.size });
    }
    this.open = null;
  }

  event(name: string, id: number | null, data: string): void {
    this.write(name, id, [encodeText(data)]);
  }

  take(): Uint8Array {
    const bytes = this.events.take();
    this.events = new ByteWriter(256);
    return bytes;
  }

  /** Makes an event of the first `bytes` of the changes, and forgets the others. */
  private writeRevision(
    revision: number,
    { hasMore, bytes }: { readonly hasMore: boolean; readonly bytes: number },
  ): void {
    const head = encodeText(`{"revision":${revision},${hasMore ? '"more":true,' : ''}"changes":[`);
    this.write('change', hasMore ? null : revision, [head, this.changes.finish().subarray(0, bytes), encodeText(']}')]);
    this.changes = new ByteWriter(256);
  }

  private write(name: string, id: number | null, data: readonly Uint8Array[]): void {
    const { form } = this;
    this.lastId = id ?? this.lastId;
    const head = encodeText(headOf(form, name, id));
    const end = encodeText(form === 'sse' ? '\n\n' : '\n');
    if (this.events.size === 0) {
      // A large event takes no more memory than it needs, since slow readers keep it for long.
      const bytes = data.reduce((sum, part) => sum + part.length, head.length + end.length);
      this.events = new ByteWriter(Math.max(256, bytes));
    }
    this.events.raw(head);
    for (const [index, part] of data.entries()) {
      // A line begins with the name instead of the brace of the data.
      this.events.raw(index === 0 && form === 'lines' ? part.subarray(1) : part);
    }
    this.events.raw(end);
  }

  /** Texts are joined before they are encoded, since each call of native code takes longer than the rest. */
  private change(change: EventChange, separator: string): void {
    const { key, stored, reason } = change;
    // A former value that nobody wants may have been erased.
    const former = this.subscription.hasPrevious ? change.former : undefined;
    const name = JSON.stringify(key);
    let text: string;
    if (stored === null) {
      text = `${separator}{"type":"delete","key":${name},"reason":"${reason ?? 'deleted'}"`;
    } else {
      text = `${separator}{"type":"put","key":${name},`;
      if (!this.subscription.keysOnly) {
        this.text(`${text}"value":`).value(stored);
        text = `${encodingMember(stored)},`;
      }
      text += revisionsJson(stored);
    }
    if (former !== undefined) {
      this.text(`${text},"previous":`).value(former ?? nothing);
      text = encodingMember(former ?? nothing, 'previous');
    }
    this.text(`${text}}`);
  }

  private value(value: Value): void {
    this.changes.raw(onOneLine(valueJson(value)));
  }

  private text(text: string): this {
    this.changes.rawText(text);
    return this;
  }
}

function headOf(form: EventForm, name: string, id: number | null): string {
  if (form === 'lines') {
    return `{"event":"${name}",`;
  }
  return `${id === null ? '' : `id: ${id}\n`}event: ${name}\ndata: `;
}

/** A JSON text without line breaks, which it can only have between its tokens: an event ends at one. */
function onOneLine(json: Uint8Array): Uint8Array {
  return json.includes(newline) || json.includes(carriageReturn)
    ? json.map((byte) => (byte === newline || byte === carriageReturn ? space : byte))
    : json;
}
