/** What `prisma generate` writes to `internal/class.ts`, for the `inlineSchema` of the config. */
import { getPrismaClient } from '@prisma/client/runtime/client';
import config from './prisma-config.json' with { type: 'json' };

const compiler = '@prisma/client/runtime/query_compiler_fast_bg.postgresql';

export const PrismaClient = getPrismaClient({
  ...config,
  compilerWasm: {
    getRuntime: () => import(`${compiler}.mjs`),
    async getQueryCompilerWasmModule() {
      const { wasm } = await import(`${compiler}.wasm-base64.mjs`);
      return new WebAssembly.Module(Buffer.from(wasm, 'base64'));
    },
    importName: './query_compiler_fast_bg.js',
  },
});
