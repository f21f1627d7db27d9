import type { Settings } from '../config/table/settings.js';
import { isJsonLog } from '../process/node-logger.js';
import { stages } from '../services/call/timeline.js';
import type { RequestOutcome, RequestRecord } from './request-record.js';

export interface LineWriter {
  /** Takes a line without its line break. Never blocks. */
  write(line: string): void;
  /** Resolves when the reader has taken all lines, which may be never. */
  close(): Promise<void>;
}

type LogSettings = Pick<Settings, 'id' | 'logFormat' | 'logRequests' | 'logSlowMs'>;

/** Writes one line for a request, in the format of the node's other lines. Nest's logger would take a large part of a request's time. */
export class RequestLog {
  private readonly isJson: boolean;
  /** The start of a line, which requests of one millisecond share. */
  private head = { timestamp: 0, isWarning: false, text: '' };

  constructor(
    private readonly settings: LogSettings,
    private readonly writer: LineWriter,
  ) {
    this.isJson = isJsonLog(settings);
  }

  /** @param record - Has ended. */
  note(record: RequestRecord, outcome: RequestOutcome): void {
    const { logRequests, logSlowMs } = this.settings;
    const isSlow = record.durationMs - record.spentMs.idle >= logSlowMs;
    if (logRequests !== 'all' && !(logRequests === 'slow' ? isSlow : hasFailed(record, outcome))) {
      return;
    }
    const { method, route, status } = outcome;
    const start = `${this.headOf(isSlow || status >= 500)}${method ?? '-'} ${route ?? '-'} ${status}`;
    const fields = jsonFields(record, outcome) + (isSlow ? jsonStages(record) : '');
    this.writer.write(this.isJson ? `${start}",${fields}}` : `${start} ${prettyFields(fields)}`);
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
}

/** A client that stops waiting for a lock or a change has met no error. */
function hasFailed({ isIdle }: RequestRecord, { status, code }: RequestOutcome): boolean {
  return !isIdle && (status >= 400 || code !== null);
}

/** Only what a client can choose is escaped. The parser accepts a fixed set of methods. */
function jsonFields({ traceId, durationMs }: RequestRecord, outcome: RequestOutcome): string {
  const { id, method, route, status, code, tokenName, address } = outcome;
  return (
    `"requestId":${escaped(id)},"traceId":${quoted(traceId)},"method":${quoted(method)},"route":${quoted(route)},"status":${status},` +
    `"code":${quoted(code)},"durationMs":${rounded(durationMs)},"tokenName":${escaped(tokenName)},"address":${escaped(address)}`
  );
}

function jsonStages({ spentMs }: RequestRecord): string {
  return stages.map((stage) => (spentMs[stage] > 0 ? `,"${stage}Ms":${rounded(spentMs[stage])}` : '')).join('');
}

function prettyFields(fields: string): string {
  return Object.entries(JSON.parse(`{${fields}}`) as Record<string, unknown>)
    .filter(([name, value]) => value !== null && !['method', 'route', 'status'].includes(name))
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ');
}

function quoted(text: string | null): string {
  return text === null ? 'null' : `"${text}"`;
}

function escaped(text: string | null): string {
  return text === null ? 'null' : JSON.stringify(text);
}

function rounded(ms: number): number {
  return Math.round(ms * 100) / 100;
}
