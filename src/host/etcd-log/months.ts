/**
 * Reads the name of a month, which journalctl writes in the language of its locale. Intl cannot help: its names differ
 * from those of the C library, and the standalone executable has no locale data.
 */

/**
 * The abbreviations of each month in about 40 languages, as `date +%b` prints them, in lower case and without dots. A name
 * is left out if another language uses it for another month: "srp" is July in Croatian, and August in Czech.
 */
const NAMES = [
  `jan ene gen ian jaan janv jän led oca saus sij sty tammi urt xan ιαν сту січ янв яну јан қаң ינו ينا ژانویه
   जन॰ มค`,
  `feb febr fev fév févr helmi lut ots vas veebr velj úno şub φεβ ақп лют феб фев פבר فبر فوریه फ़र॰ กพ`,
  `mar bře kov maalis mac mars març mrt márc mär märts ožu μάρ μαρ бер мар нау сак מרץ مار مارس मार्च มีค`,
  `apr abr api april avr avril bal dub huhti nis tra ápr απρ апр кві кра сәу אפר آوریل أبر अप्रैल เมย`,
  `may geg kvě mag mai maig maí mei máj svi touko μάι μαΐ май мам мая мај тра מאי ماي مه मई พค`,
  `jun birž cze eka giu haz iun juin juni juny juuni jún jūn kesä xuñ čen ιουν ιούν июн мау чер чэр юни јун יונ
   يون ژوئن जून มิย`,
  `jul heinä iul jui juil juli juuli júl jūl liep lug tem uzt xul čec ιουλ ιούλ июл лип ліп шіл юли јул יול يول
   ژوئیه जुल॰ กค`,
  `aug abu ag ago agu aoû août avg ağu elo kol ogos rugp ágú αυγ αύγ авг жні сер там אוג أغس اوت अग॰ สค`,
  `sep eyl ira rugs sept set syys szept wrz zář σεπ вер сен сеп қыр ספט سبت سپتامبر सित॰ กย`,
  `oct eki loka okt ott paź spal urr říj οκτ жов кас окт қаз אוק أكت اكتبر अक्तू॰ ตค`,
  `nov aza lapkr marras nóv νοέ νοε лис ліс нов ное ноя қар נוב نوامبر نوف नव॰ พย`,
  `dec abe ara des dets dez dic dis déc gru gruod joulu pro δεκ гру дек дец жел сне דצמ دسامبر ديس दिस॰ ธค`,
];

const MONTHS = new Map(NAMES.flatMap((names, at) => names.split(/\s+/).map((name) => [name, at + 1])));

/** Chinese, Japanese, Korean and Vietnamese count the months. */
const NUMBERED = /^(?:(\d\d?)[月월]|thg (\d\d?))$/;
/** The number of a line from `grep -n`, and the preposition of Catalan. */
const PREFIX = /^(?:\d+[:-])?(?:de |d['’])?/;

/** Returns 1 for January. Returns undefined for an unknown name, and for a name that languages use for different months. */
export function monthOf(text: string): number | undefined {
  const name = text.toLowerCase().replaceAll('.', '').replace(PREFIX, '').trim();
  const numbered = NUMBERED.exec(name);
  return numbered ? Number(numbered[1] ?? numbered[2]) : MONTHS.get(name);
}
