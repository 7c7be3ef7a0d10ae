"""At each start, runs the code that the machine `driver` sends, and reports what it says."""
import errno, json, mmap, os, socket, time

os.chdir(os.environ["DATA"])


def files():
    found = {}
    for folder, folders, names in os.walk("."):
        for path in (os.path.join(folder, name)[2:] for name in folders + names):
            if os.path.islink(path):
                found[path] = "-> " + os.readlink(path)
            else:
                found[path] = None if os.path.isdir(path) else open(path).read()
    return found


def write(path, text, at=0, flags=0):
    fd = os.open(path, os.O_RDWR | os.O_CREAT | flags)
    os.pwrite(fd, text.encode(), at)
    return fd


def sync(path):
    os.fsync(os.open(path or ".", os.O_RDONLY))


def outcome(act):
    began = time.monotonic()
    try:
        act()
        return time.monotonic() - began
    except OSError as error:
        return errno.errorcode[error.errno]


driver = socket.create_connection(("driver", 7000)).makefile("rw")


def say(value):
    print(json.dumps(value), file=driver, flush=True)


say(files())
exec(json.loads(driver.readline()))
time.sleep(3600)
