# The outline of a flagd document. It does not check targeting rules: flagd's own schema does, but it refers to a second
# file, which the store does not fetch.
type: object
required: [flags]
additionalProperties: false
properties:
  $schema: { type: string }
  $evaluators: { type: object }
  metadata: { type: object }
  flags:
    type: object
    additionalProperties:
      type: object
      required: [state, variants]
      additionalProperties: false
      properties:
        state: { enum: [ENABLED, DISABLED] }
        variants: { type: object, minProperties: 1 }
        defaultVariant: { type: [string, 'null'] }
        targeting: { type: object }
        metadata: { type: object }
