import { Catch, HttpException, HttpStatus, Inject, Logger } from '@nestjs/common';
import type { ArgumentsHost, ExceptionFilter } from '@nestjs/common';
import { STATUS_CODES } from 'node:http';
import { ApplicationConfig, BaseExceptionFilter, HttpAdapterHost } from '@nestjs/core';
import { RaftdbError } from '../errors.js';
import { isStoreFull, isTransient } from '../requests/verdict.js';

/** Gives expected failures of the store their HTTP status. Responses reveal no key, holder or address. */
@Catch(RaftdbError)
export class ErrorFilter implements ExceptionFilter<RaftdbError> {
  private readonly logger = new Logger('Raftdb');

  /** @param config - Undefined in a standalone application of early Nest 10, which has no requests to filter. */
  constructor(
    @Inject(ApplicationConfig) config: ApplicationConfig | undefined,
    @Inject(HttpAdapterHost) private readonly adapterHost: HttpAdapterHost,
  ) {
    // Nest tries the last filter first. As an APP_FILTER, this one would take errors away from the application's own filters.
    config?.getGlobalFilters().unshift(this);
  }

  catch(error: RaftdbError, host: ArgumentsHost): void {
    // Microservices and GraphQL use their default handler when a filter returns nothing.
    if (host.getType() !== 'http') {
      return;
    }
    const status = statusOf(error);
    if (status !== null && status !== HttpStatus.CONFLICT) {
      this.logger.warn(`A request failed with ${error.code}: ${error.message}`);
    }
    const exception = status === null ? error : new HttpException(STATUS_CODES[status] ?? '', status);
    new BaseExceptionFilter(this.adapterHost.httpAdapter).catch(exception, host);
  }
}

/** Null: a fault of the application or its configuration, which stays a 500. */
function statusOf(error: RaftdbError): HttpStatus | null {
  if (error.mayHaveHappened) {
    return HttpStatus.GATEWAY_TIMEOUT;
  }
  if (['LOCKED', 'CONDITION_FAILED', 'OUT_OF_RANGE'].includes(error.code)) {
    return HttpStatus.CONFLICT;
  }
  return error.code === 'LOCK_LOST' || isStoreFull(error) || isTransient(error) ? HttpStatus.SERVICE_UNAVAILABLE : null;
}
