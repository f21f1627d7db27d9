import { z } from 'zod';

export const revision = z
  .int()
  .min(0)
  .meta({ description: 'Store revision. Each write that changes something increases it.' });
export const jsonValue = z.unknown().meta({ description: 'Any JSON value. Its text is stored unchanged.' });
export const encoding = z
  .enum(['base64'])
  .meta({ id: 'Encoding', description: 'The value is bytes, given as a string in base64. Absent for a JSON value.' })
  .optional();
export const deleteReason = z.enum(['deleted', 'expired', 'revoked']).meta({ id: 'DeleteReason' });

export const keyRevisions = {
  createRevision: z.int().min(1).meta({ description: 'Revision at which the key was created.' }),
  modRevision: z.int().min(1).meta({ description: 'Revision of the last write to the key, and its entity tag.' }),
  version: z.int().min(1).meta({ description: 'Number of writes since the key was created.' }),
};

export const writtenSchema = z.object({ revision }).meta({ id: 'WriteResult', examples: [{ revision: 42 }] });

export const deletedSchema = z
  .object({
    revision,
    deleted: z.int().min(0).meta({ description: 'Number of keys deleted. If 0, the revision is unchanged.' }),
  })
  .meta({ id: 'DeleteResult', examples: [{ revision: 43, deleted: 1 }] });

export const fence = z
  .int()
  .meta({ description: 'Fencing token. It increases with each holder. Send it with every write under the lock.' });
