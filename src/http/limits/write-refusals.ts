import type { FastifyInstance } from 'fastify';
import { Problem } from '../../services/call/problem.js';
import { consensusDetails, problemAnswer } from '../answers/problem-answer.js';
import type { AnswerSender } from '../answers/send-answer.js';

/** Decides whether writes are accepted, and counts the refused ones. */
export interface WriteGate {
  /** Whether too many writes wait. */
  readonly isFull: boolean;
  /** Counts a write that was refused and has no effect. */
  noteRefusal(): void;
}

/** Created once: a new error for each refusal would cost as much as the rest of it. */
const overload = new Problem('OVERLOADED', consensusDetails.OVERLOADED);

/**
 * Refuses writes while too many wait, before their bodies are parsed: the time for refusals is lost for the writes that wait.
 *
 * The answer is sent in the next turn of the event loop. Otherwise clients that retry at once would keep this turn from ending, and with it
 * timers, peers and the waiting writes. By then a small body has arrived, so that the connection can be used again.
 */
export function refuseWritesWhileFull(instance: FastifyInstance, sender: AnswerSender, gate: WriteGate): void {
  instance.addHook('onRoute', (route) => {
    if (route.config?.isWrite !== true) {
      return;
    }
    route.onRequest = (request, reply, done) => {
      if (!gate.isFull) {
        done();
        return;
      }
      setImmediate(() => {
        if (!request.raw.complete) {
          // A client that is still sending would not read the answer: the write is checked again after its body.
          done();
          return;
        }
        gate.noteRefusal();
        sender.send(reply, problemAnswer(overload, request.id));
      });
    };
  });
}
