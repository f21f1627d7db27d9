import { Catch } from '@nestjs/common';
import type { ExceptionFilter } from '@nestjs/common';

/** Nest would log the error of a handler and continue. Such an error is a broken invariant, so the process must stop. */
@Catch()
export class FatalErrorFilter implements ExceptionFilter {
  catch(error: unknown): void {
    stopProcess(error);
  }
}

/** Throws `error` where nothing can catch it. */
export function stopProcess(error: unknown): void {
  process.nextTick(() => {
    throw error;
  });
}
