import type { ComponentChildren, VNode } from 'preact';
import { saveFile } from '../../lib/save-file.js';
import { fileOf } from '../../lib/value.js';
import type { Value } from '../../lib/value.js';
import { folderOf } from '../names.js';

interface DownloadProps {
  readonly name: string;
  readonly value: Value;
  readonly children?: ComponentChildren;
}

export function DownloadButton({ name, value, children }: DownloadProps): VNode {
  const download = (): void => {
    saveFile(fileOf(value), name.slice(folderOf(name).length) || 'value');
  };
  return (
    <button type="button" class="link" onClick={download}>
      Download{children}
    </button>
  );
}
