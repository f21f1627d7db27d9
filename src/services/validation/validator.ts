import { Inject, Injectable } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import type { SchemaViolation } from '../../shared/protocol/schemas.js';
import { withinTime } from '../../consensus/callers/within-time.js';
import { decodeText } from '../../shared/lib/bytes.js';
import { Deferred } from '../../shared/lib/deferred.js';
import type { Schema, Value } from '../../state-machine/index.js';
import type { Deadline } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { checkedBytesMax, ENGINE } from './engine.js';
import type { Candidate, Compilation, Engine, Verdict } from './engine.js';
import { SchemaQueue } from './schema-queue.js';
import type { Task } from './schema-queue.js';

export const validationBusy = new Problem(
  'OVERLOADED',
  'Validation against a schema did not finish in time; nothing was changed. Retry, or write less in one request.',
);

export function invalidSchema(reason: string): Problem {
  return new Problem('INVALID_SCHEMA', `The schema cannot be used: ${reason}. Nothing was changed.`);
}

type KeyedValue = Value & { readonly key: string };

/** Validates values. The schemas share the time of one engine equally, so that a costly one cannot block the keys of the others. */
@Injectable()
export class Validator implements OnApplicationShutdown {
  /** By the texts of their schemas. The engine is served as long as there is one. */
  private readonly queues = new Map<string, SchemaQueue>();
  /** The `usedMs` of the queue that was served last. A new queue starts from it. */
  private leastUsedMs = 0;
  private serving = Promise.resolve();
  private isClosed = false;

  constructor(@Inject(ENGINE) private readonly engine: Engine) {}

  /** @returns The warnings. @throws Problem INVALID_SCHEMA, OVERLOADED. */
  async compile({ text }: Schema, deadline: Deadline): Promise<readonly string[]> {
    const compilation = await this.run(text, { candidates: [], verdicts: [] }, deadline);
    if (compilation === null) {
      throw validationBusy;
    }
    if ('error' in compilation) {
      throw invalidSchema(compilation.error);
    }
    return compilation.warnings;
  }

  /**
   * @param values - They are copied at once.
   * @returns For each value its violation or null. The list ends early if the deadline passes.
   */
  async check(schema: Schema, values: readonly KeyedValue[], deadline: Deadline): Promise<(SchemaViolation | null)[]> {
    const verdicts: Verdict[] = [];
    if (values.length > 0) {
      await this.run(
        schema.text,
        { candidates: values.map((value) => candidateOf(schema, value)), verdicts },
        deadline,
      );
    }
    return verdicts.map(
      (verdict, index) => verdict && { key: values[index]?.key ?? '', ...verdict, scope: schema.scope },
    );
  }

  async onApplicationShutdown(): Promise<void> {
    this.isClosed = true;
    await this.serving;
    await this.engine.close();
  }

  private async run(
    schema: string,
    work: Pick<Task, 'candidates' | 'verdicts'>,
    deadline: Deadline,
  ): Promise<Compilation | null> {
    const isIdle = this.queues.size === 0;
    const queue = this.queues.get(schema) ?? new SchemaQueue(schema, this.leastUsedMs);
    const task = { ...work, done: new Deferred<Compilation | null>() };
    this.queues.set(schema, queue);
    queue.tasks.add(task);
    if (isIdle) {
      this.serving = this.serve();
    }
    try {
      return await withinTime(task.done.promise, deadline.timeoutMs);
    } finally {
      queue.tasks.delete(task);
    }
  }

  private async serve(): Promise<void> {
    while (this.queues.size > 0 && !this.isClosed) {
      const queue = [...this.queues.values()].reduce((best, other) => (other.usedMs < best.usedMs ? other : best));
      this.leastUsedMs = queue.usedMs;
      if (queue.tasks.size === 0) {
        this.queues.delete(queue.schema);
      } else {
        const sinceMs = performance.now();
        await queue.step(this.engine).catch((error: unknown) => {
          queue.fail(error as Error);
        });
        queue.usedMs += performance.now() - sinceMs;
      }
    }
  }
}

function candidateOf({ scope, isNested }: Schema, { key, value, isBytes = false }: KeyedValue): Candidate {
  return {
    segments: isNested && 'prefix' in scope ? key.slice(scope.prefix.length).split('/') : [],
    json: isBytes || value.length > checkedBytesMax ? null : decodeText(value),
    isBytes,
  };
}
