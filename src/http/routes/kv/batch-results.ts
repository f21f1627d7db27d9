import { problemStatuses } from '../../../shared/protocol/problems.js';
import type { WriteOutcome } from '../../../services/kv/batch.service.js';
import type { ReadOutcome } from '../../../services/kv/key.service.js';
import { itemJson, lifetimeJson, jsonLength, sumJson } from '../../../state-machine/index.js';
import type { BatchWrite } from '../../../state-machine/index.js';
import { HttpResponse, joinBody, lengthOf, Problem } from '../../index.js';
import type { BodyText, HeaderList } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import type { Batch } from './batch-body.js';
import { conditionFailure } from './conditions.js';
import { keyNotFoundText } from './key-responses.js';

/** Most bytes of values that the reads of a batch return. The first one is returned even if it is larger. */
const batchReadBytesMax = 1024 * 1024;

const tooLarge = new Problem(
  'RESULT_TOO_LARGE',
  `The values of one batch must total at most ${batchReadBytesMax} bytes. Read this key in another request.`,
);

const aboveMaxBytes = new Problem('RESULT_TOO_LARGE', 'The value is longer than maxBytes.');

const skipped: readonly BodyText[] = ['null'];

/** The response to a batch, as its results come in. */
export class BatchResults {
  /** For each operation, the parts of its JSON. */
  private readonly results: (readonly BodyText[])[];

  constructor(private readonly batch: Batch) {
    this.results = new Array<readonly BodyText[]>(batch.count).fill(skipped);
    for (const { position, problem } of batch.invalid) {
      this.results[position] = [problemJson(problem)];
    }
  }

  /** The length of the response so far. */
  get length(): number {
    return this.results.reduce((sum, parts) => sum + lengthOf(parts), 0);
  }

  addWrites(outcomeOf: (write: BatchWrite) => WriteOutcome): void {
    for (const write of [...this.batch.writes, ...this.batch.skippedWrites]) {
      this.results[write.position] = [writeJson(write, outcomeOf(write))];
    }
  }

  /** Keeps views of the store: call {@link response} in the same turn, or add the reads again. */
  addReads(outcomes: readonly ReadOutcome[]): void {
    let bytes = 0;
    for (const [index, read] of this.batch.reads.entries()) {
      const outcome = outcomes[index] ?? tooLarge;
      const length = outcome instanceof Problem || outcome.stored === undefined ? 0 : jsonLength(outcome.stored);
      const fits = bytes === 0 || length === 0 || bytes + length <= batchReadBytesMax;
      const refusal = length > read.maxBytes ? aboveMaxBytes : fits ? null : tooLarge;
      bytes += refusal === null ? length : 0;
      this.results[read.position] = readJson(read, refusal ?? outcome);
    }
  }

  /** @param headers - Which state the reads saw. */
  response(headers: HeaderList = []): HttpResponse {
    const parts: BodyText[] = ['{"results":['];
    for (const [position, result] of this.results.entries()) {
      parts.push(position === 0 ? '' : ',', ...result);
    }
    parts.push(']}\n');
    return new HttpResponse(200, [...contentHeaders, ...headers], joinBody(parts));
  }
}

function writeJson({ command }: BatchWrite, outcome: WriteOutcome): string {
  if (outcome === null || outcome instanceof Problem) {
    return outcome === null ? 'null' : problemJson(outcome);
  }
  switch (outcome.kind) {
    case 'written':
      return `{"status":200,"revision":${outcome.revision}}`;
    case 'incremented':
      return `{"status":200,"revision":${outcome.revision}${sumJson(outcome.value, outcome.remainingMs)}}`;
    case 'deleted':
      return `{"status":200,"revision":${outcome.revision},"deleted":${outcome.deleted}}`;
    case 'conditionFailed':
      return problemJson(
        conditionFailure(outcome.modRevision, 'condition' in command && command.condition?.kind === 'ifNoneMatch'),
      );
  }
}

function readJson({ key, revision }: Batch['reads'][number], outcome: ReadOutcome): readonly BodyText[] {
  if (outcome instanceof Problem) {
    return [problemJson(outcome)];
  }
  const { stored, view } = outcome;
  if (stored === undefined) {
    return [
      problemJson({ code: 'KEY_NOT_FOUND', detail: keyNotFoundText(revision), members: { revision: view.revision } }),
    ];
  }
  const item = itemJson({ key, ...stored }, false, lifetimeJson(view.lifetimeOf(key)));
  return [`{"status":200,"revision":${view.revision},"item":`, ...item, '}'];
}

function problemJson({ code, detail, members }: Pick<Problem, 'code' | 'detail' | 'members'>): string {
  return JSON.stringify({ status: problemStatuses[code], code, detail, ...members });
}
