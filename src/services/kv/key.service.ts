import { Inject, Injectable } from '@nestjs/common';
import { Access } from '../auth/access.js';
import { ClientCommands } from '../gateway/gateway.js';
import type { ClientCommand } from '../gateway/gateway.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { ReadLevel } from '../../consensus/raft.service.js';
import { Answer, LeaderRouting, LevelGate, Problem, SETTINGS } from '../../http/index.js';
import type { ApiRequest, Deadline, HeaderList, Settings } from '../../http/index.js';
import { historyLevel, KeyValueStore, leaseLevel } from '../../state-machine/index.js';
import type {
  Condition,
  DeleteCommand,
  DeletePrefixCommand,
  Lifetime,
  PutCommand,
  ResultHandlers,
  ResultKindOf,
} from '../../state-machine/index.js';
import { Preconditions, refuseCondition } from '../../http/routes/kv/conditions.js';
import { fenceOf } from '../../http/routes/shared/fence.js';
import { historyAnswer } from '../../http/routes/kv/history-answer.js';
import { idempotencyOf } from '../../http/routes/shared/idempotency.js';
import {
  conditionalAnswer,
  countAnswer,
  rangeAnswer,
  resultAnswer,
  writeRefusals,
} from '../../http/routes/kv/key-answers.js';
import type { WriteResult } from '../../http/routes/kv/key-answers.js';
import { membersOf, valueOf } from '../../http/routes/shared/key-body.js';
import { lifetimeOf } from '../../http/routes/shared/lifetime.js';
import {
  checkedPrefix,
  historyOptions,
  keyForm,
  listOptions,
  revisionGone,
} from '../../http/routes/shared/read-options.js';

/** Ends a page before the keys and values in it are longer than this, in bytes: an answer is made in memory. */
const PAGE_BYTES_MAX = 8 * 1024 * 1024;

type WriteCommand = PutCommand | DeleteCommand | DeletePrefixCommand;

const writeHandlers: ResultHandlers<ResultKindOf<WriteCommand>, WriteResult> = {
  ...writeRefusals,
  written: (result) => result,
  deleted: (result) => result,
  conditionFailed: (result) => result,
};

/** A write of one key, or with `key` null of several. */
interface KeyWrite {
  readonly key: string | null;
  /** Conditions of a write to one key; null: none. */
  readonly preconditions?: Preconditions | null;
  readonly commandOf: (condition: Condition | null) => WriteCommand;
}

/** Reads and writes keys. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class KeyService {
  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly levelGate: LevelGate,
    private readonly access: Access,
    private readonly commands: ClientCommands,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** Reads one key at the level that the request asks for: its value now or at an earlier revision, or its changes. */
  async read(key: string, request: ApiRequest): Promise<Answer> {
    const { query } = request;
    const [form, history] = [keyForm(query), historyOptions(query)];
    const conditions = Preconditions.ofRead(request.headers);
    const level = await this.startRead(request);
    if (level instanceof Answer) {
      return level;
    }
    // Everything below runs in one turn of the event loop, so that the answer is of one revision.
    this.access.require(request, [{ access: 'read', key }]);
    const revision = this.knownRevision(query.revision('revision'));
    const headers = this.readHeaders(level, revision);
    if (history !== null) {
      const changes = this.store.past.changes(key, { ...history, bytesMax: PAGE_BYTES_MAX });
      if (changes.changes.length === 0) {
        throw new Problem('KEY_NOT_FOUND', 'No change of this key is known.', { headers });
      }
      return historyAnswer({ key, changes, revision, headers });
    }
    const stored = query.has('revision') ? this.store.past.get(key, revision) : this.store.get(key);
    if (stored === undefined) {
      const when = query.has('revision')
        ? `was stored under this key at revision ${revision}`
        : 'is stored under this key';
      throw new Problem('KEY_NOT_FOUND', `Nothing ${when}.`, { headers });
    }
    const lifetime = form === 'meta' && !query.has('revision') ? this.store.lifetimeLeft(key) : null;
    return conditionalAnswer(conditions, { key, stored, lifetime, form, headers });
  }

  /** A page of the keys that begin with a prefix, or their number. */
  async list(request: ApiRequest): Promise<Answer> {
    const { prefix, after, limit, keysOnly, countOnly } = listOptions(request.query);
    const level = await this.startRead(request);
    if (level instanceof Answer) {
      return level;
    }
    this.access.require(request, [{ access: 'read', prefix }]);
    const isPast = request.query.has('revision');
    const revision = this.knownRevision(request.query.revision('revision'));
    const headers = this.readHeaders(level, revision);
    if (countOnly) {
      const count = isPast ? this.store.past.count(prefix, revision) : this.store.count(prefix);
      return countAnswer(count, revision, headers);
    }
    const page = { prefix, after, limit, bytesMax: PAGE_BYTES_MAX, keysOnly };
    const range = isPast ? this.store.past.range(page, revision) : this.store.range(page);
    const lifetimeOf = (key: string): Lifetime | null => (isPast ? null : this.store.lifetimeLeft(key));
    return rangeAnswer({ range, lifetimeOf, keysOnly, revision, headers });
  }

  /** Writes all members of the body in one step. */
  putMany(request: ApiRequest): Promise<Answer> {
    refuseCondition(request);
    const entries = membersOf(request.body, this.settings.valueBytesMax);
    return this.put(request, { key: null, entries });
  }

  /** Writes the body as the value of one key. */
  putOne(key: string, request: ApiRequest): Promise<Answer> {
    const preconditions = Preconditions.ofWrite(request.headers);
    const entries = [{ key, value: valueOf(request.body, this.settings.valueBytesMax) }];
    return this.put(request, { key, entries, preconditions });
  }

  private async put(
    request: ApiRequest,
    { entries, ...write }: Omit<KeyWrite, 'commandOf'> & Pick<PutCommand, 'entries'>,
  ): Promise<Answer> {
    const lifetime = lifetimeOf(request);
    if (lifetime === undefined) {
      return this.write(request, { ...write, commandOf: (condition) => ({ kind: 'put', entries, condition }) });
    }
    await this.levelGate.require(leaseLevel, this.routing.deadlineOf(request));
    return this.write(request, { ...write, commandOf: (condition) => ({ kind: 'put', entries, condition, lifetime }) });
  }

  /** Deletes one key. */
  deleteOne(key: string, request: ApiRequest): Promise<Answer> {
    const preconditions = Preconditions.ofWrite(request.headers);
    return this.write(request, { key, preconditions, commandOf: (condition) => ({ kind: 'delete', key, condition }) });
  }

  /** Deletes all keys that begin with a prefix, in one step. */
  deletePrefix(request: ApiRequest): Promise<Answer> {
    refuseCondition(request);
    const prefix = checkedPrefix(request.query.text('prefix') ?? '');
    if (prefix === '') {
      throw new Problem('INVALID_PARAMETER', 'Give the prefix of the keys to delete; the empty one is refused.');
    }
    return this.write(request, { key: null, commandOf: () => ({ kind: 'deletePrefix', prefix }) });
  }

  private async write(request: ApiRequest, write: KeyWrite): Promise<Answer> {
    const { key, preconditions = null, commandOf } = write;
    const condition = preconditions?.asCondition ?? null;
    const idempotency = idempotencyOf(request, {
      resource: key === null ? '/key' : `/key/${key}`,
      condition: condition ?? preconditions,
      retentionMs: this.settings.idempotencyRetentionMs,
    });
    const deadline = this.routing.deadlineOf(request);
    const fence = await this.fenceOf(request, deadline);
    const redirect = await this.routing.redirect(request, deadline);
    if (redirect !== null) {
      return redirect;
    }
    const result =
      key === null || preconditions === null || condition !== null
        ? await this.commands.propose(
            request,
            { idempotency, command: commandOf(condition), ...fence },
            deadline,
            writeHandlers,
          )
        : await this.writeIfAllowed(request, { key, preconditions, commandOf }, { idempotency, ...fence }, deadline);
    return resultAnswer(result, { isOneKey: key !== null, preconditions });
  }

  /** The lock under which the write counts, if it needs one. */
  private async fenceOf(request: ApiRequest, deadline: Deadline): Promise<Pick<ClientCommand, 'fence'>> {
    const fence = fenceOf(request);
    if (fence === undefined) {
      return {};
    }
    await this.levelGate.require(leaseLevel, deadline);
    return { fence };
  }

  /**
   * Writes under preconditions that a command cannot express: on the condition that the key keeps its current revision, and again if another
   * write was faster. With an Idempotency-Key the first result counts, since a retry gets that.
   */
  private async writeIfAllowed(
    request: ApiRequest,
    { key, preconditions, commandOf }: Required<KeyWrite> & { key: string; preconditions: Preconditions },
    envelope: Omit<ClientCommand, 'command'>,
    deadline: Deadline,
  ): Promise<WriteResult> {
    await this.raft.read('consistent', deadline);
    let modRevision = this.store.get(key)?.modRevision ?? null;
    for (;;) {
      const command = commandOf(preconditions.conditionAt(modRevision));
      const result = await this.commands.propose(request, { ...envelope, command }, deadline, writeHandlers);
      if (
        result.kind !== 'conditionFailed' ||
        envelope.idempotency !== null ||
        !preconditions.allows(result.modRevision)
      ) {
        return result;
      }
      modRevision = result.modRevision;
    }
  }

  /** As `LeaderRouting.startRead`, for a cluster that can answer what is asked. */
  private async startRead(request: ApiRequest): Promise<ReadLevel | Answer> {
    if (request.query.has('revision') || request.query.has('history')) {
      await this.levelGate.require(historyLevel, this.routing.deadlineOf(request));
    }
    return this.routing.startRead(request);
  }

  /** @param wanted - Not above that of the store; null: the present one. @throws Problem REVISION_GONE. */
  private knownRevision(wanted: number | null): number {
    if (wanted !== null && wanted < this.store.oldestRevision) {
      throw revisionGone(this.store, 'history-bytes-max says how much is kept.');
    }
    return wanted ?? this.store.revision();
  }

  /** Headers about the read; a stale one lacks those that the node does not know. */
  private readHeaders(level: ReadLevel, revision: number): HeaderList {
    const served = ['raftdb-revision', String(revision), 'raftdb-served-by', this.settings.id];
    const headers = ['raftdb-consistency', level, ...served];
    if (level === 'stale') {
      const { lastContactMs, leaderId } = this.raft;
      if (lastContactMs !== null) {
        headers.push('raftdb-last-contact-ms', String(Math.round(lastContactMs)));
      }
      if (leaderId !== null) {
        headers.push('raftdb-known-leader', leaderId);
      }
    }
    return headers;
  }
}
