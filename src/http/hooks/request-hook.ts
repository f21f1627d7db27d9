import type { FastifyReply, FastifyRequest } from 'fastify';

/** Runs before the body of a request is read. It calls `done`, throws a `Problem`, or sends a response itself. */
export type RequestHook = (request: FastifyRequest, reply: FastifyReply, done: () => void) => void;
