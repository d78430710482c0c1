/** The codes of the signs that give JSON and YAML their structure. */
export const Sign = {
  Newline: 0x0a,
  Space: 0x20,
  Quote: 0x22,
  Comma: 0x2c,
  Colon: 0x3a,
  OpenBracket: 0x5b,
  Backslash: 0x5c,
  CloseBracket: 0x5d,
  OpenBrace: 0x7b,
  CloseBrace: 0x7d,
} as const;
export type Sign = (typeof Sign)[keyof typeof Sign];
