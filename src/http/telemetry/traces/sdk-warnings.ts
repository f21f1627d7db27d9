import { diag, DiagLogLevel } from '@opentelemetry/api';
import { z } from 'zod';

/** The SDK's exporters reveal a partial success only by this warning, with its JSON as the second argument. */
const PARTIAL_SUCCESS_WARNING = 'Received Partial Success response:';

/** JSON encodes the 64-bit count as a string or a number. A count of 0 makes the response a mere warning. */
const rejectionSchema = z.object({
  rejectedSpans: z.coerce.number().int().positive(),
  errorMessage: z.string().catch(''),
});

/** Spans that a receiver refused in a successful response. */
export type Rejection = z.infer<typeof rejectionSchema>;

/** Like the SDK's logger, this exists once in a process. */
let rejection: Rejection | null = null;

/** Replaces the receiver of the SDK's warnings. Rejections go to `takeRejection` instead. */
export function onSdkWarning(listener: (message: string) => void): void {
  const warn = (...parts: readonly unknown[]): void => {
    const [text, json] = parts;
    const parsed = text === PARTIAL_SUCCESS_WARNING ? rejectionSchema.safeParse(JSON.parse(String(json))) : null;
    if (parsed?.success === true) {
      rejection = parsed.data;
    } else {
      listener(parts.filter((part) => typeof part === 'string').join(' '));
    }
  };
  const options = { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true };
  diag.setLogger({ error: warn, warn, info: warn, debug: warn, verbose: warn }, options);
}

/**
 * What the receiver rejected of a batch. Call it in the batch's result callback: the exporter runs that synchronously after its
 * warning, so concurrent batches cannot be confused.
 */
export function takeRejection(): Rejection | null {
  const taken = rejection;
  rejection = null;
  return taken;
}
