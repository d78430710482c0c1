import { createPrivateKey, X509Certificate } from 'node:crypto';
import { hint, printable, warning } from '../../../base/index.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { type Connection, type FileContents, fileFlags, isInCluster } from '../../connection/index.ts';
import { badArgs, type CliError } from '../../errors/errors.ts';
import {
  imagesOnNode,
  type Kubectl,
  locate,
  type Pod,
  readFromNode,
  readSource,
  routeError,
  suggestedFiles,
} from '../../connection/kubectl/index.ts';

interface Request {
  readonly name: string;
  readonly isReplaced: boolean;
  /**
   * The connection flags on the command line. If one of them names a local file, that file is used instead of a fetched
   * copy.
   */
  readonly typed: Connection;
  /** The image for the pod that reads the files. If empty, an image that is already on the node is used. */
  readonly image: string;
}

type Source = readonly [flag: (typeof fileFlags)[number], source: string];

/**
 * Asks for confirmation once, then fetches the certificates of a connection through kubectl. It does not store them.
 */
export async function fetchCertificates(
  context: Context,
  connection: Connection,
  { name, isReplaced, typed, image }: Request,
): Promise<FileContents> {
  const { io, settings } = context;
  const { kubectl, pods } = await locate(io, connection);
  const pod = (await pods).named;
  const sources = sourcesOf(pod, connection, typed);
  const contents = await Promise.all(sources.map(([, source]) => readSource(kubectl, pod, source)));
  const unread = sources.filter((_, n) => contents[n] === undefined).map(([, source]) => source);
  const reader = unread.length === 0 ? undefined : await planReader(kubectl, pod, unread, image);
  const lines = [
    `From ${pod.namespace}/${pod.name} in the Kubernetes context ${connection.kubeContext}:`,
    ...sources.map(([, source]) => `  ${source}`),
    ...(reader === undefined
      ? []
      : [`A short-lived pod on ${pod.node} reads the files, using the image ${reader.images.join(' or ')}.`]),
    `The key gives full access to etcd. Store these files on this machine${isReplaced ? `, and replace the context ${name}` : ''}?`,
  ];
  await confirm(io, settings.yes, { text: lines.map((line) => printable(line)).join('\n') });
  const fromNode = await reader?.read();
  const files = Object.fromEntries(
    sources.map(([flag, source], n) => [flag, String(contents[n] ?? fromNode?.get(source))]),
  );
  check(context, files);
  return files;
}

function sourcesOf(pod: Pod, connection: Connection, typed: Connection): Source[] {
  const suggested = suggestedFiles(pod);
  const sources = fileFlags.flatMap((flag): Source[] => {
    const given = connection[flag] ?? '';
    const source = isInCluster(given) ? given : typed[flag] === undefined ? suggested?.[flag] : undefined;
    return source === undefined ? [] : [[flag, source]];
  });
  if (sources.length > 0) return sources;
  if (suggested !== undefined) throw badArgs('--fetch-certificates has nothing to fetch: all three files are local');
  throw routeError(
    `the flags of ${pod.name} name no client CA, so etcd may not require a certificate`,
    hint`leave out --fetch-certificates, or name the files with --cacert=pod:PATH, --cert=pod:PATH and --key=pod:PATH`,
  );
}

/** Runs all checks that need no pod, and returns a function that creates the pod and reads the files. */
async function planReader(
  kubectl: Kubectl,
  pod: Pod,
  sources: readonly string[],
  image: string,
): Promise<{ readonly images: readonly string[]; read(): Promise<Map<string, Buffer | undefined>> }> {
  const pathOf = (source: string): string => {
    const path = pod.hostPath(source.slice('pod:'.length));
    if (path !== undefined) return path;
    throw routeError(
      `the image of ${pod.name} has neither cat nor sh, and ${printable(source)} is not mounted from its node`,
      hint`if it is mounted from a Secret, name it as secret:NAME/KEY`,
    );
  };
  const paths = [...new Set(sources.map(pathOf))];
  const images = image === '' ? await imagesOnNode(kubectl, pod.node) : [image];
  const otherImage = hint`name an image that has cat and sleep with --fetch-image=IMAGE`;
  if (images.length === 0)
    throw routeError(`the image of ${pod.name} has neither cat nor sh, and ${pod.node} runs no kube-proxy`, otherImage);
  const read = async (): Promise<Map<string, Buffer | undefined>> => {
    for (const each of images) {
      const contents = await readFromNode(kubectl, pod.node, each, paths);
      if (contents !== undefined)
        return new Map(sources.map((source) => [source, contents[paths.indexOf(pathOf(source))]]));
    }
    throw routeError(`cat or sleep cannot be run in the image ${printable(images.join(' or '))}`, otherImage);
  };
  return { images, read };
}

/** Validates the fetched files, so that broken certificates never replace a context's working certificates. */
function check(context: Context, { cacert, cert, key }: FileContents): void {
  const parse = <T>(flag: string, text: string | undefined, read: (pem: string) => T): T | undefined => {
    try {
      return text === undefined ? undefined : read(text);
    } catch {
      throw unusable(`the file for --${flag} is not valid PEM`);
    }
  };
  parse('cacert', cacert, (pem) => new X509Certificate(pem));
  const certificate = parse('cert', cert, (pem) => new X509Certificate(pem));
  const privateKey = parse('key', key, (pem) => createPrivateKey(pem));
  if (certificate === undefined) return;
  if (privateKey !== undefined && !certificate.checkPrivateKey(privateKey))
    throw unusable('the key does not match the certificate');
  if (certificate.validToDate.getTime() < Date.now())
    context.report(warning`the certificate expired on ${certificate.validTo}; renew it on the node and fetch it again`);
}

const unusable = (cause: string): CliError => routeError(`nothing was stored: ${cause}`);
