import type { BeforeApplicationShutdown } from '@nestjs/common';

/** Looks at something again and again until the application stops, one look at a time. */
export abstract class Watch implements BeforeApplicationShutdown {
  /** Aborted when the application stops. */
  protected readonly stopping = new AbortController();
  private timer: NodeJS.Timeout | null = null;
  private isLooking = false;

  /** Resolves when everything that the look led to is done; at once while another look is in progress. */
  async look(): Promise<void> {
    if (!this.isLooking && !this.stopping.signal.aborted) {
      this.isLooking = true;
      await this.lookOnce();
      this.isLooking = false;
    }
  }

  beforeApplicationShutdown(): void {
    clearInterval(this.timer ?? undefined);
    this.stopping.abort();
  }

  /** Must not reject. */
  protected abstract lookOnce(): Promise<void>;

  protected lookEvery(intervalMs: number): void {
    if (this.stopping.signal.aborted) {
      return;
    }
    this.timer ??= setInterval(() => {
      void this.look();
    }, intervalMs).unref();
  }
}
