/**
 * The built-in modules of Node 26 and their exports, so that every runtime shows the same ones.
 * An export that its simulated module does not provide is refused by name.
 * test/node-runtime/surface compares this table with the Node that runs it.
 */
const table: Readonly<Record<string, string>> = {
  _http_agent: 'Agent globalAgent hasPendingRead',
  _http_client: 'ClientRequest',
  _http_common: `_checkInvalidHeaderChar _checkIsHttpToken chunkExpression continueExpression CRLF
    freeParser methods parsers kIncomingMessage HTTPParser isLenient calculateLenientFlags
    prepareError kSkipPendingData`,
  _http_incoming: `IncomingMessage kDetachAbortSignal kHeadersCount asciiEqualIgnoreCase
    getRawHeader readStart readStop`,
  _http_outgoing: `kHighWaterMark kUniqueHeaders parseUniqueHeadersOption isValidHeaderName
    isValidHeaderValue validateHeaderName validateHeaderValue OutgoingMessage`,
  _http_server: `STATUS_CODES Server ServerResponse setupConnectionsTracking storeHTTPOptions
    _connectionListener kServerResponse httpServerPreClose kConnectionsCheckingInterval`,
  _tls_common: 'SecureContext createSecureContext translatePeerCertificate',
  _tls_wrap: 'TLSSocket Server createServer connect',
  assert: `AssertionError ok fail equal notEqual deepEqual notDeepEqual deepStrictEqual
    notDeepStrictEqual strictEqual notStrictEqual partialDeepStrictEqual match doesNotMatch throws
    rejects doesNotThrow doesNotReject ifError strict Assert`,
  async_hooks: `AsyncLocalStorage createHook executionAsyncId triggerAsyncId
    executionAsyncResource asyncWrapProviders AsyncResource`,
  buffer: `Buffer transcode isUtf8 isAscii isLatin1 kMaxLength kStringMaxLength btoa atob
    constants INSPECT_MAX_BYTES Blob resolveObjectURL File`,
  child_process: '_forkChild ChildProcess exec execFile execFileSync execSync fork spawn spawnSync',
  cluster: `_events _eventsCount _maxListeners isWorker isMaster isPrimary Worker workers settings
    SCHED_NONE SCHED_RR schedulingPolicy setupPrimary setupMaster fork disconnect`,
  console: `log info debug warn error dir time timeEnd timeLog trace assert clear count countReset
    group groupEnd table dirxml groupCollapsed Console profile profileEnd timeStamp context
    createTask`,
  crypto: `argon2 argon2Sync checkPrime checkPrimeSync createCipheriv createDecipheriv
    createDiffieHellman createDiffieHellmanGroup createECDH createHash createHmac createMac
    createPrivateKey createPublicKey createSecretKey createSign createVerify diffieHellman
    generatePrime generatePrimeSync getCiphers getCipherInfo getCurves getDiffieHellman getHashes
    getMacs hkdf hkdfSync parsePKCS12 pbkdf2 pbkdf2Sync generateKeyPair generateKeyPairSync
    generateKey generateKeySync privateDecrypt privateEncrypt publicDecrypt publicEncrypt
    randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 scrypt scryptSync sign
    setEngine timingSafeEqual getFips setFips verify hash encapsulate decapsulate Certificate
    Cipheriv Decipheriv DiffieHellman DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign Verify
    X509Certificate secureHeapUsed constants webcrypto subtle getRandomValues`,
  dgram: 'createSocket Socket',
  diagnostics_channel: `channel hasSubscribers subscribe tracingChannel unsubscribe boundedChannel
    Channel BoundedChannel`,
  dns: `lookup lookupService Resolver getDefaultResultOrder setDefaultResultOrder setServers
    ADDRCONFIG ALL V4MAPPED NODATA FORMERR SERVFAIL NOTFOUND NOTIMP REFUSED BADQUERY BADNAME
    BADFAMILY BADRESP CONNREFUSED TIMEOUT EOF FILE NOMEM DESTRUCTION BADSTR BADFLAGS NONAME
    BADHINTS NOTINITIALIZED LOADIPHLPAPI ADDRGETNETWORKPARAMS CANCELLED getServers resolve
    resolve4 resolve6 resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs
    resolvePtr resolveSoa resolveSrv resolveTlsa resolveTxt reverse promises`,
  'dns/promises': `lookup lookupService Resolver getDefaultResultOrder setDefaultResultOrder
    setServers NODATA FORMERR SERVFAIL NOTFOUND NOTIMP REFUSED BADQUERY BADNAME BADFAMILY BADRESP
    CONNREFUSED TIMEOUT EOF FILE NOMEM DESTRUCTION BADSTR BADFLAGS NONAME BADHINTS NOTINITIALIZED
    LOADIPHLPAPI ADDRGETNETWORKPARAMS CANCELLED getServers resolve resolve4 resolve6 resolveAny
    resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv
    resolveTlsa resolveTxt reverse`,
  domain: '_stack Domain createDomain create active',
  events: `addAbortListener once on getEventListeners getMaxListeners listenerCount EventEmitter
    usingDomains captureRejectionSymbol captureRejections EventEmitterAsyncResource errorMonitor
    defaultMaxListeners setMaxListeners init`,
  fs: `appendFile appendFileSync access accessSync chown chownSync chmod chmodSync close closeSync
    copyFile copyFileSync cp cpSync createReadStream createWriteStream exists existsSync fchown
    fchownSync fchmod fchmodSync fdatasync fdatasyncSync fstat fstatSync fsync fsyncSync ftruncate
    ftruncateSync futimes futimesSync glob globSync lchown lchownSync lchmod lchmodSync link
    linkSync lstat lstatSync lutimes lutimesSync mkdir mkdirSync mkdtemp mkdtempSync
    mkdtempDisposableSync mkstemp mkstempSync open openSync openAsBlob openAsBlobSync readdir
    readdirSync read readSync readv readvSync readFile readFileSync readlink readlinkSync realpath
    realpathSync rename renameSync rm rmSync rmdir rmdirSync stat statfs statSync statfsSync
    symlink symlinkSync truncate truncateSync unwatchFile unlink unlinkSync utimes utimesSync
    watch watchFile writeFile writeFileSync write writeSync writev writevSync Dirent Stats
    ReadStream WriteStream FileReadStream FileWriteStream Utf8Stream _toUnixTimestamp Dir opendir
    opendirSync constants promises`,
  'fs/promises': `access copyFile cp glob open opendir rename truncate rm rmdir mkdir readdir
    readlink symlink lstat stat statfs link unlink chmod lchmod lchown chown utimes lutimes
    realpath mkdtemp mkdtempDisposable mkstemp writeFile appendFile readFile watch constants`,
  http: `_connectionListener METHODS STATUS_CODES Agent ClientRequest IncomingMessage
    OutgoingMessage Server ServerResponse createServer isValidHeaderName isValidHeaderValue
    validateHeaderName validateHeaderValue get request setMaxIdleHTTPParsers setGlobalProxyFromEnv
    websocketMask websocketUnmask maxHeaderSize globalAgent WebSocket CloseEvent MessageEvent`,
  http2: `connect constants createServer createSecureServer getDefaultSettings getPackedSettings
    getUnpackedSettings performServerHandshake sensitiveHeaders Http2ServerRequest
    Http2ServerResponse`,
  https: 'Agent globalAgent Server createServer get request',
  inspector: 'open close url waitForDebugger console Session Network NetworkResources DOMStorage',
  module: `_cache _pathCache _extensions globalPaths isBuiltin _findPath _nodeModulePaths
    _resolveLookupPaths _load _resolveFilename createRequire _initPaths _preloadModules
    syncBuiltinESMExports Module registerHooks builtinModules runMain register constants
    enableCompileCache findPackageJSON flushCompileCache getCompileCacheDir stripTypeScriptTypes
    findSourceMap SourceMap getSourceMapsSupport setSourceMapsSupport`,
  net: `_createServerHandle _normalizeArgs _TransferredBoundSocket BlockList SocketAddress
    BoundSocket connect createConnection createServer isIP isIPv4 isIPv6 Server Socket Stream
    getDefaultAutoSelectFamily setDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout
    setDefaultAutoSelectFamilyAttemptTimeout`,
  os: `arch availableParallelism cpus endianness freemem getPriority homedir hostname loadavg
    networkInterfaces platform release setPriority tmpdir totalmem type userInfo uptime version
    machine constants EOL devNull`,
  path: `resolve normalize isAbsolute join relative toNamespacedPath dirname basename extname
    format parse matchesGlob sep delimiter win32 posix _makeLong`,
  perf_hooks: `Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
    PerformanceObserverEntryList PerformanceResourceTiming monitorEventLoopDelay
    eventLoopUtilization timerify createHistogram createSlidingWindowHistogram importHistogram
    performance constants`,
  process: `version versions arch platform release _rawDebug moduleLoadList binding _linkedBinding
    domain _exiting exitCode config dlopen uptime _getActiveRequests _getActiveHandles
    getActiveResourcesInfo reallyExit _kill loadEnvFile cpuUsage threadCpuUsage resourceUsage
    memoryUsage constrainedMemory availableMemory kill exit execve ref unref finalization hrtime
    openStdin getuid geteuid getgid getegid getgroups allowedNodeEnvironmentFlags features
    _fatalException setUncaughtExceptionCaptureCallback addUncaughtExceptionCaptureCallback
    hasUncaughtExceptionCaptureCallback emitWarning nextTick _tickCallback sourceMapsEnabled
    setSourceMapsEnabled getBuiltinModule _debugProcess _debugEnd _startProfilerIdleNotifier
    _stopProfilerIdleNotifier stdout stdin stderr abort umask chdir cwd initgroups setgroups
    setegid seteuid setgid setuid env title argv execArgv pid ppid execPath debugPort argv0
    _preload_modules report`,
  punycode: 'version ucs2 decode encode toASCII toUnicode',
  querystring: 'unescapeBuffer unescape escape stringify encode parse decode',
  readline: `Interface clearLine clearScreenDown createInterface cursorTo emitKeypressEvents
    moveCursor promises`,
  'readline/promises': 'Interface Readline createInterface',
  repl: 'start writer REPLServer REPL_MODE_SLOPPY REPL_MODE_STRICT Recoverable isValidSyntax',
  stream: `isDestroyed isDisturbed isErrored isReadable isWritable Readable Writable Duplex
    Transform PassThrough duplexPair pipeline addAbortSignal finished destroy compose
    setDefaultHighWaterMark getDefaultHighWaterMark promises Stream _isArrayBufferView
    _isUint8Array _uint8ArrayToBuffer`,
  'stream/consumers': 'arrayBuffer blob buffer bytes text json',
  'stream/promises': 'finished pipeline',
  'stream/web': `ReadableStream ReadableStreamTee ReadableStreamDefaultReader
    ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableByteStreamController
    ReadableStreamDefaultController TransformStream TransformStreamDefaultController
    WritableStream WritableStreamDefaultWriter WritableStreamDefaultController
    ByteLengthQueuingStrategy CountQueuingStrategy TextEncoderStream TextDecoderStream
    CompressionStream DecompressionStream`,
  string_decoder: 'StringDecoder',
  timers: 'setTimeout clearTimeout setImmediate clearImmediate setInterval clearInterval promises',
  'timers/promises': 'setTimeout setImmediate setInterval scheduler',
  tls: `CLIENT_RENEG_LIMIT CLIENT_RENEG_WINDOW DEFAULT_CIPHERS DEFAULT_ECDH_CURVE
    DEFAULT_MIN_VERSION DEFAULT_MAX_VERSION getCiphers getCertificateCompressionAlgorithms
    rootCertificates getCACertificates setDefaultCACertificates convertALPNProtocols
    checkServerIdentity createSecureContext SecureContext TLSSocket Server createServer connect`,
  trace_events: 'createTracing getEnabledCategories',
  tty: 'isatty ReadStream WriteStream',
  url: `Url parse resolve resolveObject format URL URLPattern URLSearchParams domainToASCII
    domainToUnicode pathToFileURL fileURLToPath fileURLToPathBuffer urlToHttpOptions`,
  util: `_errnoException _exceptionWithHostPort _extend callbackify convertProcessSignalToExitCode
    debug debuglog deprecate format styleText formatWithOptions getCallSites getSystemErrorMap
    getSystemErrorName getSystemErrorMessage inherits inspect isArray isDeepStrictEqual
    isPartialDeepStrictEqual markPromiseAsHandled promisify stripVTControlCharacters toUSVString
    transferableAbortSignal transferableAbortController aborted types parseEnv parseArgs
    TextDecoder TextEncoder MIMEType MIMEParams diff debounce throttle setTraceSigInt`,
  'util/types': `isArgumentsObject isArrayBuffer isAsyncFunction isBigIntObject isBooleanObject
    isDate isExternal isGeneratorFunction isGeneratorObject isMap isMapIterator
    isModuleNamespaceObject isNativeError isNumberObject isPromise isProxy isRegExp isSet
    isSetIterator isSharedArrayBuffer isStringObject isSymbolObject isWeakMap isWeakSet
    isAnyArrayBuffer isBoxedPrimitive isArrayBufferView isDataView isTypedArray isUint8Array
    isUint8ClampedArray isUint16Array isUint32Array isInt8Array isInt16Array isInt32Array
    isFloat16Array isFloat32Array isFloat64Array isBigInt64Array isBigUint64Array isKeyObject
    isCryptoKey`,
  v8: `cachedDataVersionTag getHeapSnapshot getHeapStatistics getHeapSpaceStatistics
    getHeapCodeStatistics getCppHeapStatistics setFlagsFromString Serializer Deserializer
    DefaultSerializer DefaultDeserializer deserialize takeCoverage stopCoverage serialize
    writeHeapSnapshot promiseHooks queryObjects startupSnapshot setHeapSnapshotNearHeapLimit
    setHeapProfileNearHeapLimit GCProfiler isStringOneByteRepresentation startCpuProfile
    startHeapProfile`,
  vm: `Script createContext createScript runInContext runInNewContext runInThisContext isContext
    compileFunction measureMemory constants`,
  wasi: 'WASI',
  worker_threads: `isInternalThread isMainThread MessagePort MessageChannel markAsUncloneable
    markAsUntransferable isMarkedAsUntransferable moveMessagePortToContext receiveMessageOnPort
    resourceLimits postMessageToThread threadId threadName SHARE_ENV Worker parentPort workerData
    BroadcastChannel setEnvironmentData getEnvironmentData locks`,
  zlib: `crc32 crc32c Deflate Inflate Gzip Gunzip DeflateRaw InflateRaw Unzip BrotliCompress
    BrotliDecompress ZstdCompress ZstdDecompress deflate deflateSync gzip gzipSync deflateRaw
    deflateRawSync unzip unzipSync inflate inflateSync gunzip gunzipSync inflateRaw inflateRawSync
    brotliCompress brotliCompressSync brotliDecompress brotliDecompressSync zstdCompress
    zstdCompressSync zstdDecompress zstdDecompressSync createDeflate createInflate
    createDeflateRaw createInflateRaw createGzip createGunzip createUnzip createBrotliCompress
    createBrotliDecompress createZstdCompress createZstdDecompress constants codes ZipEntry
    ZipFile ZipBuffer createZipArchive createZipArchiveSync zipFiles getMaxZipContentSize
    setMaxZipContentSize`,
  ffi: `DynamicLibrary dlopen dlclose dlsym exportArrayBuffer exportArrayBufferView exportString
    exportBuffer getInt8 getUint8 getInt16 getUint16 getInt32 getUint32 getInt64 getUint64
    getFloat32 getFloat64 getCurrentEventLoop getRawPointer setInt8 setUint8 setInt16 setUint16
    setInt32 setUint32 setInt64 setUint64 setFloat32 setFloat64 suffix toString toArrayBuffer
    toBuffer types`,
  sea: 'isSea getAsset getRawAsset getAssetAsBlob getAssetKeys',
  sqlite: 'Database DatabaseSync Statement StatementSync Session constants backup',
  test: `expectFailure skip todo only after afterEach before beforeEach describe getTestContext it
    run suite test mock snapshot assert`,
  'test/reporters': 'dot junit spec tap lcov',
};

/** Modules that have the exports of another. */
const aliases: Readonly<Record<string, string>> = {
  'assert/strict': 'assert',
  'inspector/promises': 'inspector',
  'path/posix': 'path',
  'path/win32': 'path',
  sys: 'util',
};

/** Exports that only Node 18 to 25 have. An older service may still import them. */
const removed: Readonly<Record<string, string>> = {
  buffer: 'SlowBuffer',
  crypto: 'createCipher createDecipher Cipher Decipher',
  timers: 'enroll unenroll active',
  tls: 'createSecurePair',
  util: `isBoolean isBuffer isDate isError isFunction isNull isNullOrUndefined isNumber isObject
    isPrimitive isRegExp isString isSymbol isUndefined log`,
};

const namesIn = (names: Readonly<Record<string, string>>, module: string): string[] =>
  names[aliases[module] ?? module]?.split(/\s+/) ?? [];

/** Without `node:`. `constants` holds only numbers and texts, and so has no row in the table. */
export const builtinModules: ReadonlySet<string> = new Set(
  [...Object.keys(table), ...Object.keys(aliases), 'constants'].sort(),
);

const needsPrefix = new Set(['ffi', 'sea', 'sqlite', 'test', 'test/reporters']);

/** The modules that may be named without `node:`. */
export const builtinNames: ReadonlySet<string> = builtinModules.difference(needsPrefix);

/** Whether `require(specifier)` names a built-in module. */
export const isBuiltin = (specifier: string): boolean =>
  specifier.startsWith('node:')
    ? builtinModules.has(specifier.slice(5))
    : builtinNames.has(specifier);

export const exportsOf = (module: string): string[] => namesIn(table, module);

/**
 * Whether an import of the name is accepted. A constant such as `F_OK` always is, because older
 * releases exported many that the table lacks.
 */
export const mayExport = (module: string, name: string): boolean =>
  module === 'constants' ||
  /^(default$|[A-Z\d]+_)/.test(name) ||
  [table, removed].some((names) => namesIn(names, module).includes(name));
