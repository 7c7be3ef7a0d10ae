/** `Deno.errors`, and the translation of Node's system errors into them. */
const names = [
  'NotFound PermissionDenied ConnectionRefused ConnectionReset ConnectionAborted NotConnected',
  'AddrInUse AddrNotAvailable BrokenPipe AlreadyExists InvalidData TimedOut Interrupted WriteZero',
  'WouldBlock UnexpectedEof BadResource Http Busy NotSupported FilesystemLoop IsADirectory',
  'NetworkUnreachable NotADirectory NotCapable',
].flatMap((line) => line.split(' '));

/** By code: the class, if it has one, and the system's text. */
const systemErrors: Readonly<Record<string, readonly [string, string]>> = {
  ENOENT: ['NotFound', 'No such file or directory'],
  EIO: ['', 'Input/output error'],
  EBADF: ['', 'Bad file descriptor'],
  EACCES: ['PermissionDenied', 'Permission denied'],
  EEXIST: ['AlreadyExists', 'File exists'],
  ENOTDIR: ['NotADirectory', 'Not a directory'],
  EISDIR: ['IsADirectory', 'Is a directory'],
  EINVAL: ['', 'Invalid argument'],
  ENOSPC: ['', 'No space left on device'],
  EPIPE: ['BrokenPipe', 'Broken pipe'],
  ENOTEMPTY: ['', 'Directory not empty'],
  EADDRINUSE: ['AddrInUse', 'Address already in use'],
  ECONNRESET: ['ConnectionReset', 'Connection reset by peer'],
  ETIMEDOUT: ['TimedOut', 'Connection timed out'],
  ECONNREFUSED: ['ConnectionRefused', 'Connection refused'],
};

export class DenoErrors {
  readonly classes: Readonly<Record<string, new (message?: string) => Error>> = Object.fromEntries(
    names.map((name) => {
      class Kind extends Error {
        override name = name;
      }
      return [name, Object.defineProperty(Kind, 'name', { value: name })];
    }),
  );

  make(name: string, message: string): Error {
    return new (this.classes[name] ?? Error)(message);
  }

  /** `about` names the call and its path, as in `open 'a.txt'`. */
  from(error: unknown, about = ''): unknown {
    const { code = '', errno = 0 } = error as NodeJS.ErrnoException;
    const [name, text] = systemErrors[code] ?? [];
    if (name === undefined) return error;
    const message = `${text} (os error ${-errno})${about && `: ${about}`}`;
    return Object.assign(this.make(name, message), { code });
  }

  translating<T>(run: () => T, about?: string): T {
    try {
      return run();
    } catch (error) {
      throw this.from(error, about);
    }
  }
}
