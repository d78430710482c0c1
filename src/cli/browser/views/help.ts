import { type Advice, etcdctl, etcdutl } from '../../../base/index.ts';
import { span } from '../line.ts';
import { SHORTCUTS } from '../shortcuts.ts';
import { TextView } from '../view.ts';

export class HelpView extends TextView {
  readonly title = 'Help';
  readonly hints = 'The browser never changes any key.';

  command(): Advice {
    return this.host.source.file === undefined ? etcdctl`help browse` : etcdutl`help snapshot browse`;
  }

  protected async fetch(): Promise<void> {
    this.setText(SHORTCUTS.map(({ keys, action }) => [span(keys.padEnd(17), 'cyan'), span(action)]));
  }
}
