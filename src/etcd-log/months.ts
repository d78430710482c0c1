/** Reads the name of a month, which journalctl writes in the language of its locale. */

const ENGLISH = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
/** Intl cannot list its languages. */
const LANGUAGES =
  'ar be bg ca cs da de de-AT el es et eu fa fi fr gl he hi hr hu id is it kk lt lv ms nb nl pl pt ro ru sk sl sr sr-Latn sv th tr uk';
const MIN_ABBREVIATION = 3;

const plain = (name: string): string => name.toLowerCase().replaceAll('.', '');

let monthsByName: ReadonlyMap<string, ReadonlySet<number>> | undefined;

/** The C library abbreviates some names differently from Intl, so each beginning of a full name counts too. */
function readNames(): Map<string, Set<number>> {
  const [short, long] = [new Map<string, Set<number>>(), new Map<string, Set<number>>()];
  for (const language of LANGUAGES.split(' ')) {
    for (const [form, names] of [
      ['short', short],
      ['long', long],
    ] as const) {
      const format = new Intl.DateTimeFormat(language, { month: form, day: 'numeric', calendar: 'gregory' });
      for (let month = 1; month <= 12; month++) {
        const parts = format.formatToParts(Date.UTC(2000, month - 1, 15));
        const name = plain(parts.find(({ type }) => type === 'month')?.value ?? '');
        for (let length = form === 'short' ? name.length : MIN_ABBREVIATION; length <= name.length; length++)
          names.set(name.slice(0, length), (names.get(name.slice(0, length)) ?? new Set<number>()).add(month));
      }
    }
  }
  return new Map([...long, ...short]);
}

/** Returns 1 for January. Returns undefined for an unknown name, and for a name that languages use for different months. */
export function monthOf(text: string): number | undefined {
  const name = plain(text);
  const known = ENGLISH.indexOf(name) + 1 || Number(/^(\d\d?)[月월]$/.exec(name)?.[1]);
  if (known) return known;
  const [month, other] = (monthsByName ??= readNames()).get(name) ?? [];
  return other === undefined ? month : undefined;
}
