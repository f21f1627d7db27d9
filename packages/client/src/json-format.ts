/** How values become JSON and come back. */
export interface JsonFormat {
  /** Gives numbers of JavaScript for all that fit: revisions are among them. */
  parse(text: string): unknown;
  /** As `JSON.stringify`: undefined for what JSON cannot hold. */
  stringify(value: unknown): string | undefined;
}
