import { findMember } from '../../command-parts/find-member.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { memberIdArgument, only } from '../../command-parts/arguments.ts';
import { peerUrls, peerUrlsFlag } from './peer-urls.ts';

export const command = defineCommand({
  usage: '<member: ID, name, URL or host>',
  flags: { peerUrls: peerUrlsFlag },
  completions: 'members',
  mutatesCluster: true,
  prints: () => ['memberUpdate'],
  options: (flags, parsed) => {
    const [, url = ''] = parsed.args;
    // etcdctl v2 took the peer URLs as an argument instead of `--peer-urls`.
    if (/^http/i.test(url)) throw badArgs('member ID is not provided', [`did you mean --peer-urls=${url}?`]);
    return { text: only(parsed, 'member ID is not provided'), peerURLs: peerUrls(flags.peerUrls) };
  },
  run: async (context, { text, peerURLs }) => {
    const { id: ID } = await findMember(context, text, memberIdArgument);
    const { cluster } = await context.client();
    context.print.memberUpdate(ID, await cluster.memberUpdate({ ID, peerURLs }, context.freshBounds()));
  },
});
