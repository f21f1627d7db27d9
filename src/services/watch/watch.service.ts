import { Inject, Injectable } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import { Access, accessProblem } from '../auth/access.js';
import { OpenRequests } from '../auth/open-requests.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Answer, SETTINGS } from '../../http/index.js';
import type { ApiRequest, HeaderList, Settings } from '../../http/index.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { HolderEvents } from '../../http/routes/watch/holder-events.js';
import { WatchHub } from './hub/hub.js';
import type { Begin } from './hub/hub.js';
import type { Outlet } from './hub/reader.js';
import { OneAnswer } from '../../http/routes/watch/one-answer.js';
import { StreamOutlet } from '../../http/routes/watch/outlets.js';
import { WatchBegin } from './watch-begin.js';
import { needsOfWatch, watchOptions } from '../../http/routes/watch/watch-options.js';
import type { WatchOptions } from '../../http/routes/watch/watch-options.js';

/** Pause between two looks at readers and leader, in milliseconds. */
const tickMs = 1000;

/** A delay below this is one turn of the event loop, in milliseconds: timers are not more exact. */
const turnMs = 1;

/** Proxies must neither keep events back nor store them. */
const streamHeaders: HeaderList = ['cache-control', 'no-store', 'x-accel-buffering', 'no'];

/** Lets clients follow the changes of keys. */
@Injectable()
export class WatchService implements OnModuleDestroy {
  private readonly hub: WatchHub;
  private readonly timer: NodeJS.Timeout;
  private leaderlessSinceMs: number | null = null;
  /** Requests for one answer. A server does not notice by itself that their clients have gone. */
  private readonly waiting = new Map<OneAnswer, ApiRequest>();

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly begin: WatchBegin,
    private readonly access: Access,
    private readonly open: OpenRequests,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.hub = new WatchHub({
      store,
      nowMs: () => performance.now(),
      later: (work, delayMs) => {
        if (delayMs < turnMs) {
          setImmediate(work);
        } else {
          setTimeout(work, delayMs);
        }
      },
      onWatched: (isWatched) => {
        raft.noteWatched('keys', isWatched);
      },
    });
    raft.onApplied(() => {
      this.hub.wake();
    });
    this.timer = setInterval(() => {
      this.tick();
    }, tickMs).unref();
  }

  get readerCount(): number {
    return this.hub.readerCount;
  }

  /** Ends all watches: an open answer would keep the server from closing. */
  onModuleDestroy(): void {
    clearInterval(this.timer);
    this.hub.end('SHUTTING_DOWN');
  }

  /** The answer to a request to follow changes. @throws Problem, ConsensusError. */
  async watch(request: ApiRequest): Promise<Answer> {
    const options = watchOptions(request);
    const begin = await this.begin.find(request, options);
    this.access.require(request, needsOfWatch(options));
    return options.waitMs === null
      ? this.stream(options, begin, request)
      : this.wait(options, begin, { request, waitMs: options.waitMs });
  }

  private stream(options: WatchOptions, begin: Begin, request: ApiRequest): Answer {
    const { subscription } = options;
    const type = subscription.form === 'sse' ? 'text/event-stream; charset=utf-8' : 'application/x-ndjson';
    return new Answer(200, ['content-type', type, ...streamHeaders], (response) => {
      const outlet = new StreamOutlet(response);
      const reader = outlet.follow(this.hub, { subscription, begin }, this.through(options, outlet));
      const close = this.open.add(request, needsOfWatch(options), ({ kind }) => {
        this.hub.endOne(reader, kind.toUpperCase());
      });
      response.once('close', close);
    });
  }

  /** A client that follows a lock hears of its holders instead of keys. */
  private through({ lock, subscription: { form }, cursor }: WatchOptions, outlet: Outlet): Outlet {
    const { store } = this;
    return lock === null ? outlet : new HolderEvents(outlet, { store, lock, form, isKnown: cursor !== null });
  }

  private async wait(
    options: WatchOptions,
    begin: Begin,
    { request, waitMs }: { readonly request: ApiRequest; readonly waitMs: number },
  ): Promise<Answer> {
    const one = new OneAnswer(this.hub, {
      subscription: options.subscription,
      begin,
      waitMs,
      whenGone: () => this.begin.gone(),
      through: (outlet) => this.through(options, outlet),
      onStreamed: (response) => {
        response.once(
          'close',
          this.open.add(request, needsOfWatch(options), () => response.destroy()),
        );
      },
    });
    this.waiting.set(one, request);
    const close = this.open.add(request, needsOfWatch(options), (refusal) => {
      one.refuse(accessProblem(refusal));
    });
    return one.answer.finally(() => {
      this.waiting.delete(one);
      close();
    });
  }

  /** Ends the watches of a node that hears of no changes any more: its clients go on at another one. */
  private tick(): void {
    this.hub.tick();
    this.waiting.forEach((request, one) => {
      if (request.isGone()) {
        one.end();
      }
    });
    if (this.hub.readerCount > 0) {
      // A node that loaded its data again has forgotten it.
      this.raft.noteWatched('keys', true);
    }
    const { electionTimeoutMs } = this.settings;
    if (this.raft.leaderId !== null) {
      this.leaderlessSinceMs = null;
      return;
    }
    this.leaderlessSinceMs ??= performance.now();
    if (performance.now() - this.leaderlessSinceMs >= 2 * electionTimeoutMs) {
      this.hub.end('NO_LEADER');
    }
  }
}
