import { applyDecorators } from '@nestjs/common';
import { ApiOperation, ApiResponse } from '@nestjs/swagger';
import {
  ApiOption,
  ApiOptionalHeader,
  ApiProblems,
  ApiReadLevel,
  headersOf,
  requestIdHeader,
  revisionParameter,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import { eventLinesSchema, eventStreamSchema, pollSchema } from './watch.dto.js';

const texts = { type: 'array', items: { type: 'string' } };
/** The explorer begins with the example, since it shows an answer only when that has ended. */
const duration = { type: 'string', pattern: '^\\d{1,6}(ms|s|m)$', example: '10s' };

const description = `Delivers every change to the watched keys in revision order, without gaps or duplicates, from any node.

| Event | Meaning |
|---|---|
| \`change\` | The matching changes of one revision. With \`more\`, the next event continues it. |
| \`synced\` | With \`initial\`: all existing keys have been sent. |
| \`progress\` | Everything up to this revision has been sent. |
| \`gone\` | The cursor is older than the history. Read the keys again, then resume from here. |
| \`holder\` | With \`lock\`: the current holder, or null. |
| \`end\` | The node is closing the stream for the given reason. Reconnect. |

A stream consists of server-sent events, or with \`Accept: application/x-ndjson\` of one JSON object per line. Append \`; heartbeat=true\` to either type for an empty line each second. Beyond a per-client limit the response is 429, or an \`end\` event with \`Accept: text/event-stream\`.

To resume on any node, pass the last event \`id\` as \`since\` or \`Last-Event-ID\`. The explorer cannot display a stream, so it always sends \`wait\`.`;

/** `GET /watch`. */
export function ApiWatch(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Watch keys or a lock', description }),
    ApiOption('key', 'A key to watch. Repeatable. Without `key` and `prefix`, all keys are watched.', texts),
    ApiOption('prefix', 'A prefix to watch. Repeatable.', { ...texts, example: ['foo'] }),
    ApiOption(
      'lock',
      'Watches the holder of this lock, starting with the current one. Cannot be combined with `key`, `prefix`, `initial`, `previous` or `keysOnly`.',
      { type: 'string' },
    ),
    ApiOption('since', 'Starts after this revision instead of now. Overrides `initial`.', revisionParameter),
    ApiOption('initial', 'Sends the existing keys first.', { type: 'boolean', example: true }),
    ApiOption(
      'revision',
      'With `initial`: sends the keys as of this revision, and then the changes since.',
      revisionParameter,
    ),
    ApiOption('previous', 'Adds the previous value to each change.'),
    ApiOption('keysOnly', 'Omits the values.'),
    ApiOption(
      'wait',
      'Long polling: returns one JSON response instead of a stream, at the first change or after this time.',
      duration,
    ),
    ApiOptionalHeader('Last-Event-ID', 'Resumes after the event with this ID. Overrides `since` and `initial`.'),
    ApiReadLevel(),
    ApiResponse({
      status: 200,
      description: 'One JSON object with `wait`, otherwise a stream.',
      headers: {
        ...requestIdHeader,
        ...headersOf({
          'X-Accel-Buffering': '`no`, which disables buffering in nginx.',
          'Raftdb-Heartbeat-Ms': 'Interval of the heartbeats, if they were requested.',
          'Raftdb-Revision': 'Revision of the store when the watch was opened.',
          'Raftdb-Cluster-Id': 'ID of the cluster. If it changes, revisions cannot be compared: read the keys again.',
        }),
      },
      content: {
        'application/json': { schema: schemaRef(pollSchema) },
        'text/event-stream': { schema: schemaRef(eventStreamSchema) },
        'application/x-ndjson': { schema: schemaRef(eventLinesSchema) },
      },
    }),
    ApiProblems([...waitingProblems, 'TIMEOUT', 'INVALID_LEVEL', 'INVALID_KEY', 'REVISION_GONE']),
  );
}
