import type { ProblemCode } from '../../shared/protocol/problems.js';
import { Problem } from '../../services/context/problem.js';
import type { HeaderList } from './http-response.js';

/** A problem whose response has headers of its own. */
export class HttpProblem extends Problem {
  constructor(
    code: ProblemCode,
    detail: string,
    readonly headers: HeaderList,
  ) {
    super(code, detail);
  }
}
