// Checks the image's size on disk and as a download, including its base image.

import { spawn } from 'node:child_process';
import { createGzip } from 'node:zlib';
import { run } from '../../support/run.js';
import { image } from './container.js';

const DISK_BYTES = 150e6;
/** The largest size that rounds to the 56 MB that the manual states. */
const DOWNLOAD_BYTES = 56.5e6;

export const sizeCases = [{ name: 'size', run: checkSize, isLong: true }];

async function checkSize() {
  const disk = Number(await run('docker', ['inspect', '--format', '{{.Size}}', image]));
  const download = await measureDownload();
  const shown = `${(disk / 1e6).toFixed(1)} MB, ${(download / 1e6).toFixed(1)} MB to download`;
  console.log(`${image}: ${shown}`);
  if (disk > DISK_BYTES || download > DOWNLOAD_BYTES) {
    throw new Error(`${shown}: at most ${DISK_BYTES / 1e6} and ${DOWNLOAD_BYTES / 1e6} MB`);
  }
}

/** Returns the size of the layers after gzip compression, as registries store them. */
async function measureDownload() {
  const child = spawn('docker', ['save', `${image}:latest`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let bytes = 0;
  for await (const chunk of child.stdout.pipe(createGzip())) bytes += chunk.length;
  if (bytes < 1e6) throw new Error('docker save gave no image');
  return bytes;
}
