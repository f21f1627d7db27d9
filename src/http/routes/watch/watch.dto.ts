import { z } from 'zod';
import { deleteReason, encoding, jsonValue, keyRevisions, revision } from '../shared/common.dto.js';
import { holderSchema } from '../shared/holder.dto.js';

const previous = {
  previous: jsonValue.optional().meta({ description: 'With `previous`: the previous value, or null for a new key.' }),
  previousEncoding: encoding,
};

const changeSchema = z
  .discriminatedUnion('type', [
    z
      .object({
        type: z.literal('put'),
        key: z.string(),
        value: jsonValue.optional(),
        encoding,
        ...keyRevisions,
        ...previous,
      })
      .meta({ id: 'PutChange' }),
    z
      .object({ type: z.literal('delete'), key: z.string(), reason: deleteReason, ...previous })
      .meta({ id: 'DeleteChange' }),
  ])
  .meta({ id: 'Change' });

const eventSchema = z
  .discriminatedUnion('event', [
    z
      .object({
        event: z.literal('change'),
        revision,
        more: z.boolean().optional().meta({ description: 'True if the next event continues this revision.' }),
        changes: z.array(changeSchema),
      })
      .meta({ id: 'ChangeEvent' }),
    z.object({ event: z.enum(['synced', 'progress', 'gone']), revision }).meta({ id: 'CursorEvent' }),
    z.object({ event: z.literal('holder'), revision, holder: holderSchema.nullable() }).meta({ id: 'HolderEvent' }),
    z
      .object({ event: z.literal('end'), revision, reason: z.string().meta({ description: 'An error code.' }) })
      .meta({ id: 'EndEvent' }),
  ])
  .meta({ id: 'WatchEvent' });

const put = { type: 'put', key: 'foo', value: 'bar', createRevision: 40, modRevision: 42, version: 2 };
const change = { revision: 42, changes: [put] };

/** Response of `GET /watch` with `wait`. */
export const pollSchema = z
  .object({
    revision: revision.meta({ description: 'Pass it as `since` in the next request.' }),
    events: z.array(eventSchema).meta({ description: 'Empty if nothing changed within `wait`.' }),
  })
  .meta({ id: 'WatchPoll', examples: [{ revision: 42, events: [{ event: 'change', ...change }] }] });

export const eventStreamSchema = z.string().meta({
  id: 'WatchEventStream',
  description: 'Server-sent events. Each `data` is a `WatchEvent` without its `event` field.',
  examples: [`id: 42\nevent: change\ndata: ${JSON.stringify(change)}\n\n`],
});

export const eventLinesSchema = z.string().meta({
  id: 'WatchEventLines',
  description: 'One `WatchEvent` per line.',
  examples: [`${JSON.stringify({ event: 'change', ...change })}\n`],
});
