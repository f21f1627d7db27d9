import type { AttemptReport } from '../../client/src/index.js';

/** Of an overloaded node, every other attempt can fail. A daemon must not fill its log with that. */
const troublesPerMinuteMax = 10;

interface NoteOptions {
  readonly endpointCount: number;
  readonly hasTokenFile: boolean;
  /** Once it has aborted, no retry is announced: raftctl is about to exit. */
  readonly interrupted: AbortSignal | undefined;
}

/** Says on standard error why a command is waiting. */
export class AttemptNotes {
  /** The endpoints that have not responded since any last did. */
  private readonly failed = new Set<string>();
  private isOutageNoted = false;
  private wasLimited = false;
  private isTokenAccepted = false;
  private troublesMs: number[] = [];

  constructor(private readonly options: NoteOptions) {}

  readonly record = (report: AttemptReport): void => {
    const { endpoint, code } = report;
    if (code === 'TOO_MANY_REQUESTS' && !this.wasLimited) {
      this.wasLimited = true;
      process.stderr.write(`${endpoint} is limiting this client. Backing off.\n`);
    }
    if (code === 'UNAUTHENTICATED' && this.isTokenAccepted && this.options.hasTokenFile) {
      this.noteTrouble(`${endpoint} no longer accepts the token. Looking for a new one in --token-file.`);
    }
    this.isTokenAccepted = code === null || (this.isTokenAccepted && code !== 'UNAUTHENTICATED');
    this.followOutage(report);
  };

  /** A single node that is down is no news: another one answers. */
  private followOutage({ endpoint, status, code }: AttemptReport): void {
    const { failed } = this;
    const { endpointCount, interrupted } = this.options;
    if (status !== null) {
      if (this.isOutageNoted) {
        process.stderr.write(`${endpoint} is responding again.\n`);
      }
      this.isOutageNoted = false;
      failed.clear();
    } else if (code !== 'INVALID_PARAMETER' && interrupted?.aborted !== true) {
      failed.add(endpoint);
      this.isOutageNoted ||=
        failed.size === endpointCount &&
        this.noteTrouble(`No node is responding: ${[...failed].join(', ')}. Retrying.`);
    }
  }

  /** @returns False if there have been too many. */
  private noteTrouble(line: string): boolean {
    const nowMs = performance.now();
    this.troublesMs = this.troublesMs.filter((ms) => nowMs - ms < 60_000);
    if (this.troublesMs.length === troublesPerMinuteMax) {
      return false;
    }
    this.troublesMs.push(nowMs);
    process.stderr.write(`${line}\n`);
    return true;
  }
}
