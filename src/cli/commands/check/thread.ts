/** The program of a worker thread: runs its share of a load and sends the result. Only threads.ts starts it. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { assert, messageOf } from '../../../base/index.ts';
import { ClientError, openClient } from '../../../client/index.ts';
import { runShare, type Share } from './share.ts';
import type { FromThread, ToThread } from './threads.ts';

const reportEveryMs = 250;

async function run(share: Share, port: MessagePort): Promise<void> {
  const post = (message: FromThread): void => port.postMessage(message);
  const stop = new AbortController();
  const abandon = new AbortController();
  port.on('message', (word: ToThread) => (word === 'stop' ? stop : abandon).abort());
  let puts = 0;
  const timer = setInterval(() => {
    post({ kind: 'answered', puts });
    puts = 0;
  }, reportEveryMs);
  try {
    const result = await runShare(share, {
      openClient,
      stop: stop.signal,
      abandon: abandon.signal,
      answered: () => {
        puts += 1;
      },
    });
    post({ kind: 'result', result });
  } catch (error) {
    const details = error instanceof ClientError ? error.details : [];
    post({ kind: 'failed', message: messageOf(error), details });
  } finally {
    clearInterval(timer);
    port.close();
  }
}

assert(parentPort !== null, 'this file runs in a thread of `check`, not as a program');
void run(workerData, parentPort);
