// The main script of a single executable without a startup snapshot. It runs the unpacked package.
import { createRequire } from 'node:module';
import { UnpackedPackage } from './unpack.js';

const unpacked = new UnpackedPackage();
unpacked.repair();
const script = unpacked.takeScript();
createRequire(script)(script);
