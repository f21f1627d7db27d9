import type { FastifyInstance, FastifyReply } from 'fastify';
import type { Metrics } from '../../platform/metrics/metrics.js';

/** The label for paths without a route. The path itself would create a series for each typing error. */
const NO_ROUTE = 'none';

/** Records the duration of every request, by method, route and status. */
export function measureRequests(instance: FastifyInstance, { http }: Metrics): void {
  const observe = (route: string, { request, statusCode, elapsedTime }: FastifyReply): void => {
    http.series(request.method, route, statusCode).observe(elapsedTime / 1000);
  };
  // One hook for each route, because looking up the route's pattern for each request would cost more than the rest.
  instance.addHook('onRoute', (route) => {
    route.onResponse = (_request, reply, done) => {
      observe(route.url, reply);
      done();
    };
  });
  instance.addHook('onResponse', (request, reply, done) => {
    if (request.is404) {
      observe(NO_ROUTE, reply);
    }
    done();
  });
}
