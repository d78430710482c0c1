import { hint } from '../../../base/index.ts';
import { parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import { badArgs } from '../../errors/errors.ts';
import { freeText } from '../../flags/index.ts';

export const peerUrlsFlag = freeText('', 'comma separated peer URLs of the member', { empty: 'invalid' });

/**
 * Splits and validates the value of `--peer-urls`.
 * @throws {CliError} exit code 128 if it is empty
 * @throws {Error} exit code 1 with etcd's message if a URL is not a valid peer URL
 */
export function peerUrls(text: string): string[] {
  if (text === '') throw badArgs('member peer urls not provided', [hint`give them with --peer-urls=URL`]);
  const urls = text.split(',');
  parsePeerUrls(urls);
  return urls;
}
