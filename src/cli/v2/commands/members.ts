import { quote } from '../../../base/index.ts';
import { membersApi, type V2Member } from '../../../client/v2/index.ts';
import { CliError } from '../../errors/errors.ts';
import { checkCount, v2Command, type V2Commands, V2Exit } from '../command.ts';
import { failWith } from '../failures.ts';

const memberLine = ({ id, name, peerUrls, clientUrls }: V2Member, leader: V2Member): string =>
  name === ''
    ? `${id}[unstarted]: peerURLs=${peerUrls.join(',')}`
    : `${id}: name=${name} peerURLs=${peerUrls.join(',')} clientURLs=${clientUrls.join(',')} isLeader=${id === leader.id}`;

function unknownId(members: readonly V2Member[], wanted: string): CliError {
  const named = members
    .filter(({ name }) => name === wanted)
    .map(({ id }) => `Found a member named ${wanted}; if this is correct, please use its ID, eg:\n\t${id}\n`);
  return new CliError(
    V2Exit.Failure,
    `${named.join('')}Couldn't find a member in the cluster with an ID of ${wanted}.`,
  );
}

export const memberCommands: V2Commands = {
  'member list': v2Command({
    summary: 'List the members',
    usage: '',
    flags: {},
    run(call) {
      checkCount(call, 0);
      return call.connect({ changes: false }, async (client) => {
        const members = await membersApi(client).list();
        const leader = await membersApi(client).leader().catch(failWith('Failed to get leader:  '));
        call.print(...members.map((member) => memberLine(member, leader)));
      });
    },
  }),
  'member add': v2Command({
    summary: 'Add a member',
    usage: '<name> <peerURL>',
    flags: {},
    run(call) {
      checkCount(call, 2, 'Provide a name and a single member peerURL');
      const [name = '', peerUrl = ''] = call.args;
      return call.connect({ changes: true }, async (client) => {
        const { id } = await membersApi(client).add(peerUrl);
        call.print(`Added member named ${name} with ID ${id} to cluster`);
        const pairs = (await membersApi(client).list()).flatMap((member) =>
          member.peerUrls.map((url) => `${member.id === id ? name : member.name}=${url}`),
        );
        call.print(
          '',
          `ETCD_NAME=${quote(name)}`,
          `ETCD_INITIAL_CLUSTER=${quote(pairs.join(','))}`,
          'ETCD_INITIAL_CLUSTER_STATE="existing"',
        );
      });
    },
  }),
  'member remove': v2Command({
    summary: 'Remove a member',
    usage: '<memberID>',
    flags: {},
    run(call) {
      checkCount(call, 1, 'Provide a single member ID');
      const [id = ''] = call.args;
      return call.connect({ changes: true }, async (client) => {
        const api = membersApi(client);
        const members = await api.list().catch(failWith('Error while verifying ID against known members: '));
        if (!members.some((member) => member.id === id)) throw unknownId(members, id);
        await api.remove(id).catch(failWith(`Received an error trying to remove member ${id}: `));
        call.print(`Removed member ${id} from cluster`);
      });
    },
  }),
  'member update': v2Command({
    summary: 'Change the peer URLs of a member',
    usage: '<memberID> <peerURLs>',
    flags: {},
    run(call) {
      checkCount(
        call,
        2,
        'Provide an ID and a list of comma separated peerURL (0xabcd http://example.com,http://example1.com)',
      );
      const [id = '', urls = ''] = call.args;
      return call.connect({ changes: true }, async (client) => {
        await membersApi(client).update(id, urls.split(','));
        call.print(`Updated member with ID ${id} in cluster`);
      });
    },
  }),
};
