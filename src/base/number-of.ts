/** Converts a field of parsed JSON, as `Number` does. `Number` itself throws for an object such as `{"toString":0}`. */
export const numberOf = (field: unknown): number => (typeof field === 'object' && field ? Number.NaN : Number(field));
