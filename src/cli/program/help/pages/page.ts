import type { Advice } from '../../../../base/index.ts';

export type Example = readonly [caption: string, command: Advice];

/** The keys of flags, separated by spaces, under their headings. The common flags come first. */
export type FlagGroups = Readonly<Record<string, string>>;

/** What the help, the man page and the reference say about a command, apart from its usage line and the texts of its flags. */
export interface HelpPage {
  /** One sentence about what the command does. The default is the summary in the command tree. */
  readonly purpose?: string;
  /** Further forms of the command line, after the command's name. */
  readonly otherUsages?: readonly string[];
  /** The tests that cover all commands run the first plain example: see CONTRIBUTING.md. */
  readonly examples: readonly Example[];
  /** A command with more than ten flags needs groups. Without them, the flags appear in the order of their table. */
  readonly groups?: FlagGroups;
  /** The one thing that a user must not miss. It follows the flags. */
  readonly caveat?: string;
  /** Further paragraphs, which only the man page and the reference have. */
  readonly details?: readonly string[];
}

/** The pages by the names of their commands. A name begins with the tool only if the other tool has a different page. */
export type HelpPages = Readonly<Record<string, HelpPage>>;

export const COMMON = 'Flags';
export const RARE = 'Rarely needed';

export const KUBERNETES_GUARDS = 'allowVolumeDeletion allowTerminating allowUnreadable encryptionConfig';

/** The groups of the commands that write many keys, and can give a key another name. */
export const guardGroups = (rare = ''): FlagGroups => ({
  'Kubernetes objects': `allowMisplaced ${KUBERNETES_GUARDS}`,
  [RARE]: `${rare} allowPartialNames`,
});
