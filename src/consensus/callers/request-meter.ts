import type { Metrics } from '../../platform/metrics/metrics.js';
import type { HistogramSeries } from '../../platform/metrics/histogram.js';
import type { ConsensusError } from './consensus.errors.js';
import type { Caller } from './pending-proposals.js';
import type { ReadConfirmation } from '../../raft/index.js';

/** Outcomes after which something may have been carried out, or only the answer is late. */
const uncertainCodes = ['OUTCOME_UNKNOWN', 'TIMEOUT'];

const levels: Readonly<Record<ReadConfirmation, string>> = { quorum: 'consistent', contact: 'default' };

/** Measures how long callers of this node wait, and counts refused requests. A caller counts once for each of its `operations`. */
export class RequestMeter {
  constructor(private readonly metrics: Metrics) {}

  proposal<T>(caller: Caller<T>, operations = 1): Caller<T> {
    return this.timed(caller, operations, (outcome) => this.metrics.proposals.series(outcome));
  }

  read<T>(caller: Caller<T>, confirmation: ReadConfirmation, operations = 1): Caller<T> {
    return this.timed(caller, operations, (outcome) => this.metrics.reads.series(levels[confirmation], outcome));
  }

  /** A write was refused before it became a proposal. */
  recordOverload(operations: number): void {
    this.metrics.requestsRefused.inc({ reason: 'overloaded' }, operations);
  }

  private timed<T>(caller: Caller<T>, operations: number, seriesOf: (outcome: string) => HistogramSeries): Caller<T> {
    const sinceMs = performance.now();
    const observe = (outcome: string): void => {
      seriesOf(outcome).observe((performance.now() - sinceMs) / 1000, operations);
    };
    return {
      resolve: (value) => {
        observe('ok');
        caller.resolve(value);
      },
      reject: (error) => {
        observe(error.code.toLowerCase());
        this.countRefusal(error, operations);
        caller.reject(error);
      },
    };
  }

  private countRefusal({ code }: ConsensusError, operations: number): void {
    if (!uncertainCodes.includes(code)) {
      this.metrics.requestsRefused.inc({ reason: code.toLowerCase() }, operations);
    }
  }
}
