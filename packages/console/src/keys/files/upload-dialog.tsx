import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { typeOf } from '../../lib/value.js';
import type { Closable } from '../../ui/dialog.js';
import { ReplaceDialog } from '../replace-dialog.js';
import type { KeyProps } from '../stored-key.js';
import { FileField } from './file-field.js';
import type { Upload } from './file-field.js';

export function UploadDialog(props: KeyProps & Closable): VNode {
  const { stored } = props;
  const [upload, setUpload] = useState<Upload | null>(null);
  return (
    <ReplaceDialog
      {...props}
      title="Upload a file"
      label="Save file"
      replacement={upload && { title: 'Your file', ...upload }}
    >
      <FileField label="File" prefersJson={stored !== null && typeOf(stored.value) === 'JSON'} onUpload={setUpload} />
    </ReplaceDialog>
  );
}
