import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify';
import { HttpProblem } from '../responses/problem.js';
import type { ResponseSender } from '../responses/response-sender.js';

/** Responds with 405 with `Allow` to methods that a path does not support. */
export class WrongMethods {
  private readonly methodsOf = new Map<string, Set<string>>();

  constructor(
    private readonly instance: FastifyInstance,
    private readonly sender: ResponseSender,
  ) {
    instance.addHook('onRoute', (route) => {
      this.record(route);
    });
  }

  /** Call it once all routes are defined. */
  addRoutes(): void {
    for (const [url, taken] of [...this.methodsOf]) {
      const allow = [...taken].sort().join(', ');
      const problem = new HttpProblem('METHOD_NOT_ALLOWED', `Allowed methods: ${allow}.`, ['allow', allow]);
      const method = this.instance.supportedMethods.filter((name) => !taken.has(name));
      const refuse = (_request: FastifyRequest, reply: FastifyReply): void => {
        this.sender.refuse(reply, problem);
      };
      // The hook runs before the body is read.
      this.instance.route({ method, url, onRequest: refuse, handler: refuse });
    }
  }

  private record({ url, method }: RouteOptions): void {
    const known = this.methodsOf.get(url) ?? new Set<string>();
    [method].flat().forEach((name) => known.add(name));
    this.methodsOf.set(url, known);
  }
}
