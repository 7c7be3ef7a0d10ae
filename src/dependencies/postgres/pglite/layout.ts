/**
 * The functions and variables of one build of `pglite.wasm` that it does not export. The module has
 * no names, so each comment says how to find the item in a disassembly.
 */

export const version = '0.6.4';
export const moduleHash = 'c1a3ac5a4d29723133b4fdff6dc8ea7d0e2754dd3820992ca72a525a35cb7ad8';

export const address = {
  // These three are ours. The module's data starts at 4096.
  switching: 3072,
  frames: 3076,
  hooks: 3080,
  dataStart: 2_600_000, // Below the first variable of access/. Memory under it never changes.
  dataEnd: 3_042_224, // __heap_base minus the stack of 8 MB.
  errno: 3036596, // Set by pgl_popen.
  MyProcPid: 2943552, // The value of the export.
  IsUnderPostmaster: 2943501, // Tested by WaitLatch.
  MyPMChildSlot: 2943616, // Read by the first function that InitProcess calls.
  MyClientSocket: 2943576, // The first load in the function with the string "BackendInitialize".
  childProcessKinds: 2641264, // Rows of 12 bytes: name ("client backend"), main function, flag.
  exitCallbackCounts: [2863380, 2863712, 2864048], // before_shmem_exit, on_shmem_exit, on_proc_exit
  postmasterAliveFd: 2641516, // Read by PostmasterIsAliveInternal.
  CheckpointerShmem: 2855104, // Next to the string "Checkpointer Data".
  BlockSig: 2854640, // Given to sigprocmask by InitStandaloneProcess.
  sendReadyForQuery: 3032949, // Set at the end of PostgresMainLongJmp.
  XactTopFullTransactionId: 2842040, // The first load in GetTopFullTransactionId.
};

export const functionIndices: Readonly<Record<string, number>> = {
  postmaster_child_launch: 4763, // Called in front of "could not fork".
  kill: 14032, // Called in front of "kill(%ld,%d) failed".
  sbrk: 14222, // The only function with memory.size.
  LWLockQueueSelf: 5958, // Has its name as a string, as have the next five.
  InitStandaloneProcess: 10566,
  CreateCheckPoint: 1464,
  proc_exit: 5721,
  ProcKill: 5996,
  AuxiliaryProcKill: 5998,
  wrapper_handler: 11387, // The handler that pqsignal_be installs.
  RequestCheckpoint: 4754, // Calls only CreateCheckPoint and smgrdestroyall.
  WakeupCheckpointer: 4757, // The last function of checkpointer.c.
  raise: 14083, // The last call of _emscripten_timeout.
  __syscall_ret: 14161, // Called with the result of each __syscall import.
};

/** The constant that the compiler has put in place of getpid(). */
export const postmasterPid = 42;
/** What socket() always returns. No real socket is opened. */
export const listenerFd = 10;
/** In main, the status of waitpid is at this offset from this local. */
export const waitStatus = { local: 2, offset: 264 };
/** BufferGetBlockNumber multiplies by the size, and loads the page. */
export const bufferDescriptor = { size: 56, file: 8, fork: 12, page: 16 };
/** The counters of CheckpointerShmemStruct. */
export const checkpointer = { started: 8, done: 12, flags: 20 };
/** Lower OIDs belong to the catalog. */
export const firstUserOid = 16_384;
