/** Starts a download. The type keeps a browser from rendering the content in the console's origin. */
export function saveFile(content: Blob | Uint8Array, name: string): void {
  const href = URL.createObjectURL(new Blob([content as BlobPart], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  // No event says when the browser has opened the blob.
  setTimeout(() => {
    URL.revokeObjectURL(href);
  }, 60_000);
}
