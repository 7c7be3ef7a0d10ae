/** The constants of node:zlib. */

/** Numbers the names from `first`, in steps of `step`. */
const numbered = (prefix: string, names: string, first = 0, step = 1): Record<string, number> =>
  Object.fromEntries(names.split(' ').map((name, at) => [prefix + name, first + at * step]));

const statuses = {
  ...numbered('Z_', 'OK STREAM_END NEED_DICT'),
  ...numbered('Z_', 'ERRNO STREAM_ERROR DATA_ERROR MEM_ERROR BUF_ERROR VERSION_ERROR', -1, -1),
};

const brotliFormatErrors = [
  'EXUBERANT_NIBBLE RESERVED EXUBERANT_META_NIBBLE SIMPLE_HUFFMAN_ALPHABET SIMPLE_HUFFMAN_SAME',
  'CL_SPACE HUFFMAN_SPACE CONTEXT_MAP_REPEAT BLOCK_LENGTH_1 BLOCK_LENGTH_2 TRANSFORM DICTIONARY',
  'WINDOW_BITS PADDING_1 PADDING_2 DISTANCE',
].join(' ');

export const constants = Object.freeze({
  ...statuses,
  ...numbered('Z_', 'NO_FLUSH PARTIAL_FLUSH SYNC_FLUSH FULL_FLUSH FINISH BLOCK'),
  ...numbered('Z_', 'DEFAULT_STRATEGY FILTERED HUFFMAN_ONLY RLE FIXED'),
  ...{ Z_NO_COMPRESSION: 0, Z_BEST_SPEED: 1, Z_BEST_COMPRESSION: 9, Z_DEFAULT_COMPRESSION: -1 },
  ...{ Z_MIN_WINDOWBITS: 8, Z_MAX_WINDOWBITS: 15, Z_DEFAULT_WINDOWBITS: 15 },
  ...{ Z_MIN_LEVEL: -1, Z_MAX_LEVEL: 9, Z_DEFAULT_LEVEL: -1 },
  ...{ Z_MIN_MEMLEVEL: 1, Z_MAX_MEMLEVEL: 9, Z_DEFAULT_MEMLEVEL: 8 },
  ...{ Z_MIN_CHUNK: 64, Z_MAX_CHUNK: Infinity, Z_DEFAULT_CHUNK: 16_384 },
  ...numbered('', 'DEFLATE INFLATE GZIP GUNZIP DEFLATERAW INFLATERAW UNZIP', 1),
  ...numbered('', 'BROTLI_DECODE BROTLI_ENCODE ZSTD_COMPRESS ZSTD_DECOMPRESS', 8),
  ...numbered('BROTLI_OPERATION_', 'PROCESS FLUSH FINISH EMIT_METADATA'),
  ...numbered('BROTLI_MODE_', 'GENERIC TEXT FONT'),
  ...{ BROTLI_PARAM_MODE: 0, BROTLI_PARAM_QUALITY: 1, BROTLI_PARAM_NDIRECT: 8 },
  ...numbered('BROTLI_PARAM_', 'LGWIN LGBLOCK DISABLE_LITERAL_CONTEXT_MODELING', 2),
  ...numbered('BROTLI_PARAM_', 'SIZE_HINT LARGE_WINDOW NPOSTFIX', 5),
  ...{ BROTLI_MIN_QUALITY: 0, BROTLI_MAX_QUALITY: 11, BROTLI_DEFAULT_QUALITY: 11 },
  ...{ BROTLI_MIN_WINDOW_BITS: 10, BROTLI_MAX_WINDOW_BITS: 24, BROTLI_DEFAULT_WINDOW: 22 },
  ...{ BROTLI_MIN_INPUT_BLOCK_BITS: 16, BROTLI_MAX_INPUT_BLOCK_BITS: 24 },
  ...{ BROTLI_DEFAULT_MODE: 0, BROTLI_LARGE_MAX_WINDOW_BITS: 30 },
  ...numbered('BROTLI_DECODER_PARAM_', 'DISABLE_RING_BUFFER_REALLOCATION LARGE_WINDOW'),
  ...numbered('BROTLI_DECODER_ERROR_FORMAT_', brotliFormatErrors, -1, -1),
  ...numbered('ZSTD_e_', 'continue flush end'),
  ...numbered('ZSTD_', 'fast dfast greedy lazy lazy2 btlazy2 btopt btultra btultra2', 1),
  ...{ ZSTD_c_compressionLevel: 100, ZSTD_d_windowLogMax: 100, ZSTD_CLEVEL_DEFAULT: 3 },
  ...numbered('ZSTD_c_', 'windowLog hashLog chainLog searchLog minMatch targetLength', 101),
  ...{ ZSTD_c_strategy: 107, ZSTD_c_enableLongDistanceMatching: 160 },
  ...numbered('ZSTD_c_', 'ldmHashLog ldmMinMatch ldmBucketSizeLog ldmHashRateLog', 161),
  ...numbered('ZSTD_c_', 'contentSizeFlag checksumFlag dictIDFlag', 200),
  ...{ ZSTD_c_nbWorkers: 240, ZSTD_c_jobSize: 241, ZSTD_c_overlapLog: 242 },
});

/** Status names by number, and numbers by name. */
export const codes: Readonly<Record<string, string | number>> = Object.freeze({
  ...statuses,
  ...Object.fromEntries(Object.entries(statuses).map(([name, number]) => [number, name])),
});
