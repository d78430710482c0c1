/** The settings that will change when a member starts again. */
import { printable } from '../../../base/index.ts';

/** A setting as it is written, such as `--name=m1`, or only its name if it is not set. A secret is hidden. */
export type Spelling = { readonly written: string } | { readonly missing: string };

export type Difference = {
  /** The flag's name without the leading dashes. */
  readonly flag: string;
  /** The file from which the next start takes the setting. */
  readonly file: string;
} & (
  | { readonly kind: 'setting'; readonly now: Spelling; readonly next: Spelling }
  /** The folders on the node. A manifest can mount another folder at the same path. */
  | { readonly kind: 'folder'; readonly now: string; readonly next: string }
  /** Only the time of the configuration file shows a change. */
  | { readonly kind: 'edited-file' }
);

const stateText = (state: Spelling): string =>
  'written' in state ? `with ${state.written}` : `without ${state.missing}`;

/** The sentence that `--local`, `doctor` and a restore all print. */
export function differenceText(difference: Difference): string {
  const { flag, file } = difference;
  if (difference.kind === 'edited-file')
    return printable(`${file} was changed after etcd started, so etcd may use different settings after its next start`);
  const [now, next] =
    difference.kind === 'folder'
      ? [`with the ${flag} ${difference.now}`, `with ${difference.next}`]
      : [stateText(difference.now), stateText(difference.next)];
  return printable(`etcd runs ${now}, but will next start ${next} (${file})`);
}
