import { defineConfig } from 'dtest';

export default defineConfig({ system: './dtest.system.ts' });
