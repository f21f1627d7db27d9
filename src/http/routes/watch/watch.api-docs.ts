import { applyDecorators } from '@nestjs/common';
import { ApiOperation, ApiProduces, ApiResponse } from '@nestjs/swagger';
import {
  ApiOption,
  ApiOptionalHeader,
  ApiProblems,
  ApiReadLevel,
  headersOf,
  requestIdHeader,
  waitingProblems,
} from '../../index.js';

const texts = { type: 'array', items: { type: 'string' } };
/** The explorer begins with the example, since it shows an answer only when that has ended. */
const duration = { type: 'string', pattern: '^\\d{1,6}(ms|s|m)$', example: '10s' };

const description = `Every change of the keys, in the order of revisions, none twice and none left out, at any node.

| event | means |
|---|---|
| \`change\` | all matching changes of one revision; with \`more\` the rest of the revision follows |
| \`synced\` | with \`initial\`: all present keys were sent |
| \`progress\` | everything up to this revision was sent |
| \`gone\` | the history does not reach back to the cursor: read the keys anew, then go on from here |
| \`holder\` | with \`lock\`: who holds it now, or null |
| \`end\` | the node cannot go on, and says why: connect again |

An event with an \`id\` is a place from which a client can go on at any node: by \`since\` or \`Last-Event-ID\`.`;

const example = `id: 41
event: progress
data: {"revision":41}

id: 42
event: change
data: {"revision":42,"changes":[{"type":"put","key":"app/a","value":1,"createRevision":40,"modRevision":42,"version":2},{"type":"delete","key":"app/b","reason":"deleted"}]}

`;

/** `GET /watch`. */
export function ApiWatch(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Follow changes', description }),
    ApiOption('key', 'A key to follow. May be repeated. Without key and prefix all keys are followed.', texts),
    ApiOption('prefix', 'Follows all keys that begin with it. May be repeated.', texts),
    ApiOption('lock', 'Follows the holder of this lock instead of keys: the present one first.', { type: 'string' }),
    ApiOption('since', 'Begins after this revision instead of now.', { type: 'integer', minimum: 0 }),
    ApiOption('initial', 'Sends the present keys first.'),
    ApiOption('previous', 'Adds the former value to each change.'),
    ApiOption('keysOnly', 'Leaves the values out.'),
    ApiOption(
      'wait',
      'Gives one JSON answer instead of a stream: as soon as there is a change, or after this time without one.',
      duration,
    ),
    ApiOptionalHeader(
      'Last-Event-ID',
      'Id of the last event: the stream goes on after it. Wins over since and initial.',
    ),
    ApiOptionalHeader('Accept', '`application/x-ndjson`: one JSON object a line. Otherwise server-sent events.'),
    ApiReadLevel(),
    ApiProduces('text/event-stream', 'application/x-ndjson', 'application/json'),
    ApiResponse({
      status: 200,
      description: 'The events. With wait: `{"revision": CURSOR, "events": [...]}`.',
      headers: { ...requestIdHeader, ...headersOf({ 'X-Accel-Buffering': '`no`: nginx passes events on at once.' }) },
      schema: { type: 'string', example },
    }),
    ApiProblems([...waitingProblems, 'TIMEOUT', 'INVALID_LEVEL', 'INVALID_KEY', 'REVISION_GONE', 'UPGRADE_PENDING']),
  );
}
