const MAX_NAMES = 2000;
const MAX_NAME_LENGTH = 200;

/** Makes `format` remember its results for the names of fields, because the same few names appear in every object. */
export function rememberingNames(format: (name: string) => string): (name: string) => string {
  const texts = new Map<string, string>();
  return (name) => {
    const known = texts.get(name);
    if (known !== undefined) return known;
    const text = format(name);
    if (texts.size < MAX_NAMES && name.length <= MAX_NAME_LENGTH) texts.set(name, text);
    return text;
  };
}
