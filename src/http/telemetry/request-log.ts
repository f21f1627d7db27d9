import type { Settings } from '../../platform/config/table/settings.js';
import { isJsonLog } from '../../platform/process/node-logger.js';
import { stages } from '../../services/context/timeline.js';
import type { RequestOutcome, RequestRecord } from './request-record.js';

export interface LineWriter {
  /** Takes a line of ASCII without its line break. Never blocks. */
  write(line: string): void;
  /** Resolves when the reader has taken all lines, which may be never. */
  close(): Promise<void>;
}

type LogSettings = Pick<Settings, 'id' | 'logFormat' | 'logRequests' | 'logSlowMs'>;

type Summary = Pick<RequestOutcome, 'method' | 'status' | 'code'> & { readonly text: string };

/** Anything but printable ASCII without quotes and backslashes. */
const NEEDS_ESCAPE = /[^ !#-[\]-~]/;

/** Writes one line for a request, in the format of the node's other lines. Nest's logger would take a large part of a request's time. */
export class RequestLog {
  private readonly isJson: boolean;
  /** The start of a line, which requests of one millisecond share. */
  private head = { timestamp: 0, isWarning: false, text: '' };
  /** By route. Methods, statuses and codes are fixed sets, which bounds it. */
  private readonly summaries = new Map<string | null, Summary[]>();

  constructor(
    private readonly settings: LogSettings,
    private readonly writer: LineWriter,
  ) {
    this.isJson = isJsonLog(settings);
  }

  /** @param record - Has ended. */
  record(record: RequestRecord, outcome: RequestOutcome): void {
    const { logRequests, logSlowMs } = this.settings;
    const isSlow = record.durationMs - record.spentMs('idle') >= logSlowMs;
    if (logRequests !== 'all' && !(logRequests === 'slow' ? isSlow : hasFailed(record, outcome))) {
      return;
    }
    const head = this.headOf(isSlow || outcome.status >= 500);
    const fields = jsonFields(record, outcome) + (isSlow ? jsonStages(record) : '');
    this.writer.write(head + this.summaryOf(outcome) + (this.isJson ? `${fields}}` : prettyFields(fields)));
  }

  close(): Promise<void> {
    return this.writer.close();
  }

  /** Everything before the text of the message. */
  private headOf(isWarning: boolean): string {
    const timestamp = Date.now();
    if (timestamp !== this.head.timestamp || isWarning !== this.head.isWarning) {
      const [nodeId, pid, time] = [this.settings.id, process.pid, new Date(timestamp).toISOString()];
      const level = isWarning ? 'warn' : 'info';
      const text = this.isJson
        ? JSON.stringify({ level, nodeId, pid, timestamp, time, context: 'Request', message: '' }).slice(0, -2)
        : `[${nodeId}] ${pid}  - ${time}    ${isWarning ? 'WARN' : ' LOG'} [Request] `;
      this.head = { timestamp, isWarning, text };
    }
    return this.head.text;
  }

  /** The message, and the fields that many requests share. */
  private summaryOf({ method, route, status, code }: RequestOutcome): string {
    const known = this.summaries.get(route) ?? [];
    const found = known.find((each) => each.method === method && each.status === status && each.code === code);
    if (found !== undefined) {
      return found.text;
    }
    const message = `${method ?? '-'} ${route ?? '-'} ${status}`;
    const text = this.isJson
      ? JSON.stringify({ message, method, route, status, code }).slice('{"message":"'.length, -1)
      : [message, code].join(' ').trimEnd();
    this.summaries.set(route, [...known, { method, status, code, text }]);
    return text;
  }
}

/** A client that stops waiting for a lock or a change has met no error. */
function hasFailed({ isIdle }: RequestRecord, { status, code }: RequestOutcome): boolean {
  return !isIdle && (status >= 400 || code !== null);
}

/** Each field begins with its comma. */
function jsonFields({ traceId, durationMs }: RequestRecord, { id, tokenName, address }: RequestOutcome): string {
  return (
    `,"requestId":"${escaped(id)}","durationMs":${msText(durationMs)}` +
    (traceId === null ? ',"traceId":null' : `,"traceId":"${traceId}"`) +
    (tokenName === null ? ',"tokenName":null' : `,"tokenName":"${escaped(tokenName)}"`) +
    (address === null ? ',"address":null' : `,"address":"${escaped(address)}"`)
  );
}

function jsonStages(record: RequestRecord): string {
  const passed = stages.filter((stage) => record.spentMs(stage) > 0);
  return passed.map((stage) => `,"${stage}Ms":${msText(record.spentMs(stage))}`).join('');
}

/** No value contains a quote, so none can look like a name. */
function prettyFields(fields: string): string {
  return fields.replace(/,"\w+":null/g, '').replace(/,"(\w+)":/g, ' $1=');
}

function escaped(text: string): string {
  return NEEDS_ESCAPE.test(text)
    ? text.replace(new RegExp(NEEDS_ESCAPE, 'g'), (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    : text;
}

/** With two decimals. Integers are formatted several times faster than fractions. */
function msText(ms: number): string {
  const hundredths = Math.round(ms * 100);
  const fraction = hundredths % 100;
  return `${(hundredths - fraction) / 100}${fraction < 10 ? '.0' : '.'}${fraction}`;
}
