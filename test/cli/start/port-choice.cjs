// Preloaded into `odradek`. Its first random ports are those in `FIRST_PORTS`, and it notes each port that it leaves to the
// system in the file `SYSTEM_PORTS`.
const crypto = require('node:crypto');
const { appendFileSync } = require('node:fs');
const { Server } = require('node:net');

const first = JSON.parse(process.env.FIRST_PORTS ?? '[]');
const { randomInt } = crypto;
crypto.randomInt = (...range) => (range[0] >= 10_000 && first.shift()) || randomInt(...range);

const { listen } = Server.prototype;
Server.prototype.listen = function (options, ...rest) {
  if (options?.port === 0)
    this.once('listening', () =>
      appendFileSync(process.env.SYSTEM_PORTS, `${this.address().port}\n`),
    );
  return listen.call(this, options, ...rest);
};
