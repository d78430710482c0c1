/** Runs in the network of the test: an HTTP proxy, and a port that accepts connections and says nothing. */
import { createServer as createProxy } from 'node:http';
import { connect, createServer } from 'node:net';

const [proxyPort, silentPort] = process.argv.slice(2).map(Number);

createServer((socket) => socket.on('error', () => {})).listen(silentPort, '0.0.0.0');

createProxy()
  .on('connect', ({ url = '' }, near) => {
    const far = connect({ host: '192.0.2.10', port: Number(url.split(':')[1]) }, () => {
      near.write('HTTP/1.1 200 OK\r\n\r\n');
      far.pipe(near).pipe(far);
    });
    far.on('error', () => near.end('HTTP/1.1 502 Bad Gateway\r\n\r\n'));
    near.on('error', () => far.destroy());
  })
  .listen(proxyPort, '127.0.0.1');
