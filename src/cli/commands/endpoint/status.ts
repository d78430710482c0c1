import { type Client, ClientError } from '../../../client/index.ts';
import type { Member, StatusResponse } from '../../../protocol/wire/index.ts';
import { listMembers } from '../../../operations/cluster/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { isOldLayout, layoutOf } from '../../printers/options.ts';
import { badFeature, SilentExit } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { isPersonAtShell, wrappingWidth } from '../../io/audience.ts';
import { stringSlice } from '../../flags/index.ts';
import { clusterFlag } from '../../connection/index.ts';
import { type StatusColumn, statusColumns } from '../../printers/status-columns.ts';
import { askEach, findTargets } from '../../command-parts/endpoint-targets.ts';
import { completeStatus } from './complete-status.ts';
import { showStatusScreen, statusEntry } from './status-screen.ts';

const flags = {
  ...clusterFlag,
  columns: stringSlice([], `print these columns only: ${statusColumns.join(', ')}`, {
    values: statusColumns,
    empty: 'ignored',
  }),
} as const;

interface Options {
  readonly wholeCluster: boolean;
  /** The columns that `--columns` selects. If empty, the same columns are printed as by Go's etcdctl. */
  readonly columns: readonly StatusColumn[];
}

async function run(context: Context, { wholeCluster, columns }: Options): Promise<void> {
  const isScreen = columns.length === 0 && showsShortTable(context);
  const list = isScreen
    ? await showStatusScreen(context, wholeCluster)
    : await showColumns(context, wholeCluster, columns);
  if (list.some(({ failure }) => failure !== undefined)) throw new SilentExit(ExitCode.Error);
}

/** A script behind `ssh -t` has a terminal too, and looks for Go's columns. */
const showsShortTable = ({ settings, io }: Context): boolean =>
  settings.format === 'table' && wrappingWidth(io.stdout) !== undefined && isPersonAtShell(io);

async function showColumns(context: Context, wholeCluster: boolean, columns: readonly StatusColumn[]) {
  const targets = await findTargets(context, wholeCluster);
  const members = columns.includes('name') ? await membersOf(context) : [];
  const wanted = columns.length > 0 ? columns : usualExtras(context);
  const ask = async (client: Client, endpoint: string): Promise<StatusResponse> => {
    const response = await client.maintenance.status(context.freshBounds());
    if (wanted.length === 0 || supports(response.version, 'statusStorage')) return response;
    return completeStatus(context, { client, endpoint, response }, wanted);
  };
  const list = (await askEach(context, targets, 'status', ask)).map((asked) => statusEntry(asked, members));
  if (columns.length === 0) context.print.endpointStatus(list);
  else context.print.endpointColumns(list, columns);
  return list;
}

/**
 * Returns the columns that are worth extra requests if an old server leaves them out of its status. The list is empty
 * for structured formats, which print the response unchanged. The quota alone does not justify a request for the
 * metrics.
 */
function usualExtras(context: Context): readonly StatusColumn[] {
  const { settings } = context;
  const layout = layoutOf(context);
  if (!['simple', 'table', 'fields'].includes(settings.format) || layout === '3.3') return [];
  return isOldLayout(layout) ? ['errors'] : ['in-use', 'errors'];
}

/** Returns no members if no endpoint lists them in time: the other columns are still worth printing. */
async function membersOf(context: Context): Promise<readonly Member[]> {
  try {
    return (await listMembers(clusterAccess(context))).members;
  } catch (error) {
    if (error instanceof ClientError) return [];
    throw error;
  }
}

function columnOf(text: string): StatusColumn {
  const column = statusColumns.find((known) => known === text.trim());
  if (column === undefined)
    throw badFeature(`no column ${JSON.stringify(text)}: the columns are ${statusColumns.join(', ')}`);
  return column;
}

export const command = defineCommand<typeof flags, Options>({
  usage: '',
  endpointUse: 'each',
  surveysMembers: true,
  purpose: 'health',
  mutatesCluster: false,
  flags,
  prints: ({ columns }) => [columns.length === 0 ? 'endpointStatus' : 'endpointColumns'],
  options: ({ cluster, columns }) => ({ wholeCluster: cluster, columns: columns.map(columnOf) }),
  run,
});
