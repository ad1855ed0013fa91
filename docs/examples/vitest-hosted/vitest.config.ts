import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { globalSetup: 'odradek/hosted/setup' } });
