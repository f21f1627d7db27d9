import type { VNode } from 'preact';
import { formatBytes, plural } from '../../lib/format.js';
import { hexLines } from '../../lib/hex.js';

const previewBytesMax = 1024;

export function BytesPreview({ bytes }: { readonly bytes: Uint8Array }): VNode {
  return (
    <div class="value-field">
      <p class="muted">
        {plural(bytes.length, 'byte')}
        {bytes.length > previewBytesMax && `, of which the first ${formatBytes(previewBytesMax)} is shown`}
      </p>
      {bytes.length > 0 && (
        <pre class="code hex" role="group" aria-label="Hex preview" tabIndex={0}>
          {hexLines(bytes, { from: 0, count: previewBytesMax, width: 16 }).join('\n')}
        </pre>
      )}
    </div>
  );
}
